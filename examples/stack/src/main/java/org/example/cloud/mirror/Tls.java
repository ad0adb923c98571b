package org.example.cloud.mirror;

import java.io.IOException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManagerFactory;

/**
 * Reads a PKCS #12 file with this machine's key, and the certificates of those whom it trusts. A host's certificate must
 * name the host as its URL does. Java trusts only what {@code keytool} has imported, and not what {@code openssl pkcs12
 * -certfile} adds. For the server to trust kvm1, and likewise the other way round:
 *
 * <pre>
 * keytool -keystore kvm1.p12 -genkeypair -keyalg EC -validity 3650 -alias kvm1 -dname CN=kvm1 -ext san=dns:kvm1
 * keytool -keystore kvm1.p12 -exportcert -alias kvm1 -file kvm1.crt
 * keytool -keystore server.p12 -importcert -alias kvm1 -file kvm1.crt
 * </pre>
 */
public final class Tls {
    private Tls() {}

    public static SSLContext from(Path file, String password) throws IOException, GeneralSecurityException {
        KeyStore store = KeyStore.getInstance(file.toFile(), password.toCharArray());
        KeyManagerFactory keys = KeyManagerFactory.getInstance("PKIX");
        keys.init(store, password.toCharArray());
        TrustManagerFactory trusted = TrustManagerFactory.getInstance("PKIX");
        trusted.init(store);
        SSLContext context = SSLContext.getInstance("TLS");
        context.init(keys.getKeyManagers(), trusted.getTrustManagers(), null);
        return context;
    }
}
