package dev.liveset.io.libvirt;

import dev.liveset.LivesetException;
import dev.liveset.Reason;
import dev.liveset.VmId;
import dev.liveset.member.HostView;
import dev.liveset.member.Pool;
import dev.liveset.member.PoolView;
import dev.liveset.recovery.CommandResult;
import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.Supplier;

/** Sends the commands of a {@link DomainAdoption} to a member or a client. */
record AdoptingPool(Pool pool, Map<String, String> settings) implements DomainAdoption.Pool {
    @Override
    public boolean has(VmId vm) throws IOException {
        return currentView().vm(vm.uuid()).isPresent();
    }

    PoolView currentView() throws IOException {
        return FreshView.of(pool);
    }

    @Override
    public CommandResult add(LibvirtDomains.Domain domain) {
        return await(() -> pool.operations().add(domain.id().uuid(), domain.name(), domain.memoryMib(), settings));
    }

    @Override
    public CommandResult protect(VmId vm) {
        Map<String, String> all = new HashMap<>(settings);
        all.putIfAbsent("protection", "restart");
        return await(() -> pool.operations().setVm(vm.uuid(), all));
    }

    @Override
    public CommandResult startHere(VmId vm) {
        return await(() -> pool.operations().start(vm.uuid(), pool.id()).done());
    }

    @Override
    public CommandResult release(VmId vm) {
        return await(() -> pool.operations().release(vm.uuid()));
    }

    @Override
    public CommandResult remove(VmId vm) {
        return await(() -> pool.operations().remove(vm.uuid()));
    }

    @Override
    public List<String> otherHosts() throws IOException {
        return currentView().hosts().stream()
                .filter(host -> !host.id().equals(pool.id()))
                .map(HostView::name)
                .toList();
    }

    @Override
    public List<String> unfitHosts(VmId vm) throws IOException {
        return currentView().vm(vm.uuid()).stream()
                .flatMap(found -> found.unfitHosts().stream())
                .map(HostView::name)
                .toList();
    }

    /** A command that is rejected at once was never sent. A client learns of that later, from a failure that says so. */
    private static CommandResult await(Supplier<CompletableFuture<CommandResult>> command) {
        try {
            return command.get().join();
        } catch (LivesetException e) {
            return CommandResult.of(e).withStatus(CommandResult.Status.REFUSED);
        } catch (CompletionException e) {
            return e.getCause() instanceof LivesetException failure
                    ? CommandResult.of(failure)
                    : CommandResult.of(
                            LivesetException.outcomeUnknown(Reason.OTHER, String.valueOf(e.getMessage()), e));
        }
    }
}
