package org.example.service;

import dev.liveset.HostId;
import dev.liveset.LivesetException;
import dev.liveset.member.Member;
import dev.liveset.observer.Fate;
import dev.liveset.recovery.VmSpec;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletionException;
import org.springframework.http.HttpStatus;
import org.springframework.http.ProblemDetail;
import org.springframework.web.bind.annotation.ExceptionHandler;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.PathVariable;
import org.springframework.web.bind.annotation.PutMapping;
import org.springframework.web.bind.annotation.RequestParam;
import org.springframework.web.bind.annotation.RestController;

/** The service's HTTP API. Any host takes any request. */
@RestController
class PoolController {
    record Pool(Set<UUID> hosts, Set<UUID> live, UUID master, String problem) {}

    record HostFate(Fate.Kind kind, long incarnation, String evidence) {}

    private final Member member;

    PoolController(Member member) {
        this.member = member;
    }

    @GetMapping("/pool")
    Pool pool() {
        return new Pool(
                member.hosts(),
                member.live(),
                member.master().orElse(null),
                member.problem().orElse(null));
    }

    @GetMapping("/hosts/{id}/fate")
    HostFate fate(@PathVariable UUID id) {
        Fate fate = member.fate(id);
        return new HostFate(fate.kind(), fate.incarnation(), fate.evidence());
    }

    /** @param host as in {@code ha.self} */
    @PutMapping("/hosts/{host}")
    void admit(@PathVariable String host) {
        member.admit(host).join();
    }

    /** Returns when the VM is running. From then on, the pool restarts it if its host fails. */
    @PutMapping("/vms/{id}")
    void start(@PathVariable UUID id, @RequestParam String name, @RequestParam UUID host) {
        VmSpec vm = VmSpec.builder(id, name)
                .memoryMib(256)
                .prefer(Set.of(HostId.of(host)), false)
                .build();
        member.operations().protect(vm).join().orThrow();
        member.operations().start(id).done().join().orThrow();
    }

    @ExceptionHandler({LivesetException.class, IllegalArgumentException.class})
    ProblemDetail refused(RuntimeException e) {
        Throwable cause = e instanceof CompletionException ? e.getCause() : e;
        return ProblemDetail.forStatusAndDetail(HttpStatus.CONFLICT, cause.getMessage());
    }
}
