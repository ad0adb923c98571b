apiVersion: v1
kind: ServiceAccount
metadata: {name: liveset, namespace: kube-system}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata: {name: liveset}
rules:
  # Any agent can become master, and then taints other nodes.
  - {apiGroups: [""], resources: [nodes], verbs: [get, list, patch]}
  # It deletes only terminating pods of a node that it has tainted.
  - {apiGroups: [""], resources: [pods], verbs: [list, delete]}
  - {apiGroups: [storage.k8s.io], resources: [volumeattachments], verbs: [list]}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata: {name: liveset}
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: ClusterRole, name: liveset}
subjects:
  - {kind: ServiceAccount, name: liveset, namespace: kube-system}
---
# Events about nodes are kept in the default namespace.
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata: {name: liveset, namespace: default}
rules:
  - {apiGroups: [""], resources: [events], verbs: [create]}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata: {name: liveset, namespace: default}
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: Role, name: liveset}
subjects:
  - {kind: ServiceAccount, name: liveset, namespace: kube-system}
