package org.example.service;

import dev.liveset.LivesetException;
import dev.liveset.member.Member;
import dev.liveset.observer.Fate;
import dev.liveset.recovery.CommandResult;
import java.net.InetSocketAddress;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import org.springframework.http.HttpStatus;
import org.springframework.http.ProblemDetail;
import org.springframework.web.bind.annotation.ExceptionHandler;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.PathVariable;
import org.springframework.web.bind.annotation.PutMapping;
import org.springframework.web.bind.annotation.RequestParam;
import org.springframework.web.bind.annotation.RestController;
import org.springframework.web.server.ResponseStatusException;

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

    @PutMapping("/hosts/{id}")
    void admit(
            @PathVariable UUID id,
            @RequestParam String name,
            @RequestParam String address,
            @RequestParam(defaultValue = "21694") int port) {
        member.admit(id, name, new InetSocketAddress(address, port)).join();
    }

    /** Returns when the VM is running. From then on, the pool restarts it if its host fails. */
    @PutMapping("/vms/{id}")
    void start(@PathVariable UUID id, @RequestParam String name, @RequestParam UUID host) {
        require(member.operations().setPool("ha", "yes"));
        require(member.operations().add(id, name, 256, Map.of()));
        require(member.operations().start(id, host).done());
    }

    private static void require(CompletableFuture<CommandResult> command) {
        CommandResult result = command.join();
        if (result.status() != CommandResult.Status.DONE) {
            throw new ResponseStatusException(HttpStatus.CONFLICT, result.sentence());
        }
    }

    @ExceptionHandler({LivesetException.class, IllegalArgumentException.class})
    ProblemDetail refused(RuntimeException e) {
        Throwable cause = e instanceof CompletionException ? e.getCause() : e;
        return ProblemDetail.forStatusAndDetail(HttpStatus.CONFLICT, cause.getMessage());
    }
}
