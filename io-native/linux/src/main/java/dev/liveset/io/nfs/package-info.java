/** Has an NFS server release a dead host's locks before their lease ends. */
package dev.liveset.io.nfs;
