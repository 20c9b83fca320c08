// Lets skein secure the sockets that grpc-js connects. The stock credentials hide the socket and the server's chain, and
// report a refused certificate only as text. grpc-js calls this interface experimental, so package.json pins its version.
import type { Socket } from 'node:net';
import { CallCredentials, ChannelCredentials, type experimental } from '@grpc/grpc-js';

export class SocketCredentials extends ChannelCredentials {
  private readonly secure: (plain: Socket) => Promise<Socket>;

  /** @param secure returns the same socket if it needs no TLS */
  constructor(secure: (plain: Socket) => Promise<Socket>) {
    super();
    this.secure = secure;
  }

  override _isSecure(): boolean {
    return true;
  }

  override _equals(other: ChannelCredentials): boolean {
    return other === this;
  }

  override _createSecureConnector(): experimental.SecureConnector {
    return {
      connect: async (plain) => {
        const socket = await this.secure(plain);
        return { socket, secure: socket !== plain };
      },
      waitForReady: () => Promise.resolve(),
      getCallCredentials: () => CallCredentials.createEmpty(),
      destroy: () => undefined,
    };
  }
}
