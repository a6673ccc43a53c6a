// Checks and makes evidence records (RFC 4998) with BouncyCastle. It reads one command a line, and answers each with "ok" or the refusal:
//
//   check RECORD FILE...       the record covers each file and their group, and its last time-stamp verifies
//   make RECORD FILE...        a record with SHA-256 for the group of these files
//   batch RECORD FILE OTHER... a record for the first file, whose time-stamp the others share through a hash tree
//   restamp RECORD             time-stamp renewal
//   rehash RECORD FILE...      hash-tree renewal with SHA-512
//
// Arguments: the URL of a time-stamping service, and the certificate of its unit.

import java.io.*;
import java.net.*;
import java.nio.file.*;
import java.security.cert.*;
import java.util.*;
import org.bouncycastle.asn1.ASN1ObjectIdentifier;
import org.bouncycastle.asn1.x509.AlgorithmIdentifier;
import org.bouncycastle.cms.jcajce.JcaSimpleSignerInfoVerifierBuilder;
import org.bouncycastle.operator.*;
import org.bouncycastle.operator.jcajce.JcaDigestCalculatorProviderBuilder;
import org.bouncycastle.tsp.*;
import org.bouncycastle.tsp.ers.*;

public class EvidenceRecords {
  static String url;
  static X509Certificate unit;
  static DigestCalculatorProvider digests;
  static final TimeStampRequestGenerator requests = new TimeStampRequestGenerator();

  public static void main(String[] arguments) throws Exception {
    url = arguments[0];
    unit = (X509Certificate) CertificateFactory.getInstance("X.509").generateCertificate(new FileInputStream(arguments[1]));
    digests = new JcaDigestCalculatorProviderBuilder().build();
    requests.setCertReq(true);
    BufferedReader commands = new BufferedReader(new InputStreamReader(System.in));
    for (String line; (line = commands.readLine()) != null; ) {
      try {
        run(line.split("\t"));
        System.out.println("ok");
      } catch (Exception refusal) {
        System.out.println(refusal);
      }
    }
  }

  static void run(String[] words) throws Exception {
    Path path = Path.of(words[1]);
    List<ERSData> files = new ArrayList<>();
    for (int at = 2; at < words.length; at++) files.add(new ERSByteData(Files.readAllBytes(Path.of(words[at]))));
    ERSData group = files.size() == 1 ? files.get(0) : new ERSDataGroup(files);
    ERSEvidenceRecord record = Files.exists(path) ? new ERSEvidenceRecord(Files.readAllBytes(path), digests) : null;
    switch (words[0]) {
      case "check":
        for (ERSData file : files) record.validatePresent(file, new Date());
        record.validatePresent(group, new Date());
        record.validate(new JcaSimpleSignerInfoVerifierBuilder().build(unit));
        return;
      case "make":
        record = firstRecord(List.of(group));
        break;
      case "batch":
        record = firstRecord(files);
        break;
      case "restamp":
        record = record.renewTimeStamp(stamp(record.generateTimeStampRenewalRequest(requests)));
        break;
      case "rehash":
        DigestCalculator sha512 = calculator(TSPAlgorithms.SHA512);
        record = record.renewHash(sha512, group, stamp(record.generateHashRenewalRequest(sha512, group, requests)));
        break;
      default:
        throw new IllegalArgumentException(words[0]);
    }
    Files.write(path, record.getEncoded());
  }

  static ERSEvidenceRecord firstRecord(List<ERSData> objects) throws Exception {
    ERSArchiveTimeStampGenerator stamps = new ERSArchiveTimeStampGenerator(calculator(TSPAlgorithms.SHA256));
    stamps.addAllData(objects);
    TimeStampResponse response = stamp(stamps.generateTimeStampRequest(requests));
    for (ERSEvidenceRecord record : new ERSEvidenceRecordGenerator(digests).generate(stamps.generateArchiveTimeStamps(response)))
      if (record.isContaining(objects.get(0), new Date())) return record;
    throw new IllegalStateException("no record covers the first object");
  }

  static DigestCalculator calculator(ASN1ObjectIdentifier algorithm) throws Exception {
    return digests.get(new AlgorithmIdentifier(algorithm));
  }

  static TimeStampResponse stamp(TimeStampRequest request) throws Exception {
    URLConnection connection = new URL(url).openConnection(Proxy.NO_PROXY);
    connection.setDoOutput(true);
    connection.setRequestProperty("Content-Type", "application/timestamp-query");
    connection.getOutputStream().write(request.getEncoded());
    return new TimeStampResponse(connection.getInputStream().readAllBytes());
  }
}
