// Makes a task's sandbox while its image is still on the way. A node that gets its first replicas of a service would
// otherwise be idle during the transfer, and make all their networks afterwards.
import type { AttachRequest, Sandbox, TaskPlane } from '../network/api.ts';

export class EarlySandbox {
  private readonly network: Pick<TaskPlane, 'attach'>;
  private readonly request: AttachRequest;
  private attempt:
    | { readonly ending: AbortController; readonly made: Promise<Sandbox | undefined> }
    | undefined;

  constructor(dependencies: { readonly network: Pick<TaskPlane, 'attach'> }, request: AttachRequest) {
    this.network = dependencies.network;
    this.request = request;
  }

  /** Further calls do nothing. A task with host-mode ports waits for its image, because it would block the ports meanwhile. */
  begin(): void {
    if (this.attempt === undefined && this.request.hostPorts.length === 0) {
      const ending = new AbortController();
      // After a failure the task tries again in its turn, and reports that error.
      const made = this.network.attach(this.request, ending.signal).catch(() => undefined);
      this.attempt = { ending, made };
    }
  }

  /** Call this when the image is here or has failed. Resolves when no work goes on; undefined if no sandbox was made. */
  async finish(): Promise<Sandbox | undefined> {
    this.attempt?.ending.abort();
    return await this.attempt?.made;
  }
}
