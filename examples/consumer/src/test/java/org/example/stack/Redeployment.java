package org.example.stack;

import java.io.File;
import java.lang.ref.WeakReference;
import java.net.URL;
import java.net.URLClassLoader;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TimeZone;

/**
 * Runs {@link OneHost} in a class loader of its own, as an application server would, and prints whatever it leaves
 * behind. The arguments are the application's class path, the heartbeat port, and whether it must be unloaded.
 */
public final class Redeployment {
    private Redeployment() {}

    public static void main(String[] args) throws Exception {
        TimeZone.getDefault(); // The JDK sets a property when a log first shows the time.
        Map<Object, Object> properties = Map.copyOf(System.getProperties());
        Set<Thread> threads = Thread.getAllStackTraces().keySet();

        WeakReference<ClassLoader> loader = deploy(args[0], args[1]);

        System.getProperties().entrySet().stream()
                .filter(property -> !property.getValue().equals(properties.get(property.getKey())))
                .forEach(property -> System.out.println("changed: " + property));
        if (Boolean.parseBoolean(args[2])) {
            Thread.getAllStackTraces().keySet().stream()
                    .filter(thread -> !threads.contains(thread))
                    .forEach(thread -> System.out.println("still running: " + thread));
            for (int round = 0; round < 50 && !loader.refersTo(null); round++) {
                System.gc();
            }
            if (!loader.refersTo(null)) {
                System.out.println("the class loader is still referenced");
            }
        }
    }

    private static WeakReference<ClassLoader> deploy(String classPath, String port) throws Exception {
        List<URL> places = new ArrayList<>();
        for (String place : classPath.split(File.pathSeparator)) {
            places.add(new File(place).toURI().toURL());
        }
        try (URLClassLoader loader =
                new URLClassLoader(places.toArray(URL[]::new), ClassLoader.getPlatformClassLoader())) {
            Thread.currentThread().setContextClassLoader(loader);
            loader.loadClass("org.example.stack.OneHost")
                    .getMethod("main", String[].class)
                    .invoke(null, (Object) new String[] {port});
            Thread.currentThread().setContextClassLoader(null);
            return new WeakReference<>(loader);
        }
    }
}
