import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import java.io.FileReader;
import java.io.IOException;
import java.io.OutputStream;
import java.math.BigInteger;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.security.PrivateKey;
import java.util.Date;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.bouncycastle.asn1.ASN1ObjectIdentifier;
import org.bouncycastle.asn1.nist.NISTObjectIdentifiers;
import org.bouncycastle.asn1.pkcs.PrivateKeyInfo;
import org.bouncycastle.asn1.x509.AlgorithmIdentifier;
import org.bouncycastle.cert.X509CertificateHolder;
import org.bouncycastle.cms.jcajce.JcaSimpleSignerInfoGeneratorBuilder;
import org.bouncycastle.jce.provider.BouncyCastleProvider;
import org.bouncycastle.openssl.PEMParser;
import org.bouncycastle.openssl.jcajce.JcaPEMKeyConverter;
import org.bouncycastle.operator.jcajce.JcaDigestCalculatorProviderBuilder;
import org.bouncycastle.tsp.TSPAlgorithms;
import org.bouncycastle.tsp.TimeStampRequest;
import org.bouncycastle.tsp.TimeStampResponseGenerator;
import org.bouncycastle.tsp.TimeStampTokenGenerator;
import org.bouncycastle.util.CollectionStore;

/**
 * An RFC 3161 TSA on loopback, made with BouncyCastle. Arguments: the PEM files of an EC key and its certificate. It prints its port,
 * and ends when its standard input is closed.
 *
 * Every path is a clock of its own. POST requests a token, with genTime in whole seconds unless the query is "milliseconds". PUT sets
 * how many milliseconds that clock is ahead of the host's.
 */
public class BouncyCastleTsa {
  private final Map<String, Long> offsets = new HashMap<>();
  private final TimeStampTokenGenerator tokens;
  private long serial = 0;

  BouncyCastleTsa(String keyFile, String certificateFile) throws Exception {
    BouncyCastleProvider provider = new BouncyCastleProvider();
    PrivateKey key = new JcaPEMKeyConverter().setProvider(provider).getPrivateKey((PrivateKeyInfo) readPem(keyFile));
    X509CertificateHolder certificate = (X509CertificateHolder) readPem(certificateFile);
    tokens =
        new TimeStampTokenGenerator(
            new JcaSimpleSignerInfoGeneratorBuilder().setProvider(provider).build("SHA256withECDSA", key, certificate),
            new JcaDigestCalculatorProviderBuilder().build().get(new AlgorithmIdentifier(NISTObjectIdentifiers.id_sha256)),
            new ASN1ObjectIdentifier("1.2.3.4.1"));
    tokens.addCertificates(new CollectionStore<>(List.of(certificate)));
  }

  private static Object readPem(String file) throws IOException {
    try (PEMParser parser = new PEMParser(new FileReader(file))) {
      return parser.readObject();
    }
  }

  private void handle(HttpExchange exchange) throws IOException {
    try (exchange) {
      String clock = exchange.getRequestURI().getPath();
      byte[] body = exchange.getRequestBody().readAllBytes();
      if (exchange.getRequestMethod().equals("PUT")) {
        offsets.put(clock, Long.parseLong(new String(body)));
        exchange.sendResponseHeaders(204, -1);
        return;
      }
      boolean inMilliseconds = "milliseconds".equals(exchange.getRequestURI().getQuery());
      tokens.setResolution(inMilliseconds ? TimeStampTokenGenerator.R_MILLISECONDS : TimeStampTokenGenerator.R_SECONDS);
      TimeStampRequest request = new TimeStampRequest(body);
      Date now = new Date(System.currentTimeMillis() + offsets.getOrDefault(clock, 0L));
      byte[] reply =
          new TimeStampResponseGenerator(tokens, TSPAlgorithms.ALLOWED).generate(request, BigInteger.valueOf(++serial), now).getEncoded();
      exchange.getResponseHeaders().set("Content-Type", "application/timestamp-reply");
      exchange.sendResponseHeaders(200, reply.length);
      exchange.getResponseBody().write(reply);
    } catch (org.bouncycastle.tsp.TSPException error) {
      throw new IOException(error);
    }
  }

  public static void main(String[] arguments) throws Exception {
    BouncyCastleTsa tsa = new BouncyCastleTsa(arguments[0], arguments[1]);
    // Without an executor, one thread answers all requests, so the fields above need no lock.
    HttpServer server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 128);
    server.createContext("/", tsa::handle);
    server.start();
    System.out.println(server.getAddress().getPort());
    System.in.transferTo(OutputStream.nullOutputStream());
    server.stop(0);
  }
}
