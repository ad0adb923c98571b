package dev.liveset.daemon.commands;

import dev.liveset.HostConfig;
import dev.liveset.LivesetException;
import dev.liveset.daemon.control.Reply;
import dev.liveset.daemon.support.Addresses;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.stream.Collectors;

/** Lists, adds and removes the pool's heartbeat networks. */
final class NetworkVerbs {
    private NetworkVerbs() {}

    static Reply answer(Call call) {
        List<String> words = call.arguments;
        if (words.isEmpty()) {
            return list(call);
        } else if (words.size() > 1 && call.first().equals("add")) {
            return add(call);
        } else if (words.size() == 2 && call.first().equals("remove")) {
            return remove(call);
        }
        throw LivesetException.invalid(
                "Write 'liveset ha network add HOST=ADDRESS...' or 'liveset ha network remove NUMBER'.");
    }

    private static List<HostConfig> hosts(Call call) {
        return call.hosts().stream().filter(host -> !host.isVacant()).toList();
    }

    private static Reply list(Call call) {
        List<HostConfig> hosts = hosts(call);
        List<Map<String, String>> networks = new ArrayList<>();
        List<String> lines = new ArrayList<>();
        for (int network = 0; network < hosts.get(0).addresses().size(); network++) {
            Map<String, String> addresses = new LinkedHashMap<>();
            for (HostConfig host : hosts) {
                addresses.put(host.name(), Addresses.text(host.addresses().get(network)));
            }
            networks.add(addresses);
            lines.add(addresses.entrySet().stream()
                    .map(Object::toString)
                    .collect(Collectors.joining(" ", (network + 1) + ": ", "")));
        }
        return call.show(Map.of("networks", networks), String.join("\n", lines));
    }

    private static Reply add(Call call) {
        Map<UUID, InetSocketAddress> addresses = new LinkedHashMap<>();
        call.pairs(1).forEach((name, word) -> {
            int port = call.hostView(name).addresses().get(0).getPort();
            addresses.put(call.host(name), Addresses.parse(List.of(Addresses.withPort(word, port)))[0]);
        });
        call.member.addNetwork(addresses).join();
        return call.done("The pool uses that network now. 'liveset status' warns within a minute if it does not work.");
    }

    private static Reply remove(Call call) {
        List<InetSocketAddress> addresses = hosts(call).get(0).addresses();
        int number = call.last().matches("[0-9]{1,3}") ? Integer.parseInt(call.last()) : 0;
        if (number < 1 || number > addresses.size()) {
            throw LivesetException.invalid(
                    "The pool has no network '" + call.last() + "'. To list them: liveset ha network");
        }
        call.member.removeNetwork(addresses.get(number - 1)).join();
        return call.done("The pool no longer uses that network.");
    }
}
