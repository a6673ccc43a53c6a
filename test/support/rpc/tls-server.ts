import { ServerCredentials, type Server } from '@grpc/grpc-js';
import type { SecureContextOptions } from 'node:tls';
import { TlsListener } from '#rpc/connections.js';

/** Serves a test's own gRPC server on a free port of loopback, behind the listener of a node. */
export async function serveWithTls(server: Server, context: SecureContextOptions) {
  const injector = server.createConnectionInjector(ServerCredentials.createInsecure());
  const listener = new TlsListener({
    context,
    maxTotal: 100,
    maxPerCertificate: 100,
    verifyPeer: null,
    accept: (socket) => injector.injectConnection(socket),
  });
  const port = await listener.listen({ host: '127.0.0.1', port: 0 }, () => undefined);
  const close = (): void => {
    void listener.close();
    listener.destroyConnections();
    server.forceShutdown();
  };
  return { port, close };
}
