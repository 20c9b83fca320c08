// Which nodes have which volumes. Nodes report this when they register, so a new leader gets it anew. It is in
// memory only and not replicated.
import type { Id } from '../../shared/model/meta.ts';
import type { MoveProgress } from '../../shared/model/volumes/data_move.ts';
import { MAX_TOLD_VOLUMES, type NodeVolume } from '../../shared/model/volumes/node_volumes.ts';
import { MarkReports } from './mark_reports.ts';
import { MirrorReports } from './mirror_reports.ts';
import { PathSurvey } from './path_survey.ts';

export class VolumePlaces {
  private readonly byNode = new Map<Id, Map<string, NodeVolume>>();
  private readonly byName = new Map<string, Set<Id>>();
  /** By the name of the volume, then by the node. */
  private readonly plugins = new Map<string, Map<Id, string>>();
  private readonly listeners = new Set<(nodeId: Id) => void>();
  /** By the id of the move. */
  readonly progress = new Map<Id, MoveProgress>();
  readonly paths = new PathSurvey((nodeId) => this.tell(nodeId));
  readonly marks = new MarkReports((nodeId) => this.tell(nodeId));
  readonly mirrors = new MirrorReports();

  /** @param volumes all volumes of the node; undefined for an old agent that does not report them */
  replace(nodeId: Id, volumes: readonly NodeVolume[] | undefined): void {
    this.forget(nodeId);
    if (volumes !== undefined) {
      this.byNode.set(nodeId, new Map());
      this.change(nodeId, volumes, []);
    }
  }

  change(nodeId: Id, volumes: readonly NodeVolume[], removed: readonly string[]): void {
    const known = this.byNode.get(nodeId);
    for (const volume of known === undefined ? [] : volumes) {
      known?.set(volume.name, volume);
      if (volume.storage === undefined) {
        this.byName.set(volume.name, (this.byName.get(volume.name) ?? new Set()).add(nodeId));
        without(this.plugins, volume.name, nodeId);
      } else {
        this.drop(volume.name, nodeId);
      }
      if (volume.plugin !== undefined) {
        this.plugins.set(
          volume.name,
          (this.plugins.get(volume.name) ?? new Map()).set(nodeId, volume.plugin),
        );
      }
    }
    for (const name of removed) {
      known?.delete(name);
      this.drop(name, nodeId);
    }
    if (volumes.length + removed.length > 0) {
      this.tell(nodeId);
    }
  }

  /** Returns a function that removes the listener. */
  onReport(listener: (nodeId: Id) => void): () => void {
    this.listeners.add(listener);
    return () => this.listeners.delete(listener);
  }

  forget(nodeId: Id): void {
    for (const name of this.byNode.get(nodeId)?.keys() ?? []) {
      this.drop(name, nodeId);
    }
    this.byNode.delete(nodeId);
    this.marks.forget(nodeId);
  }

  clear(): void {
    this.byNode.clear();
    this.byName.clear();
    this.plugins.clear();
    this.progress.clear();
    this.marks.clear();
  }

  /** The number of volumes that the node reported; undefined when it has not reported. */
  count(nodeId: Id): number | undefined {
    return this.byNode.get(nodeId)?.size;
  }

  /** True if the node has no volumes but those that it reported. */
  isComplete(nodeId: Id): boolean {
    return (this.count(nodeId) ?? MAX_TOLD_VOLUMES) < MAX_TOLD_VOLUMES;
  }

  get(nodeId: Id, name: string): NodeVolume | undefined {
    return this.byNode.get(nodeId)?.get(name);
  }

  on(nodeId: Id): readonly NodeVolume[] {
    return [...(this.byNode.get(nodeId)?.values() ?? [])];
  }

  /** The nodes that have local data of this name. */
  nodesWith(name: string): Iterable<Id> {
    return this.byName.get(name) ?? [];
  }

  /** The plugin that has a volume of this name on some node. */
  pluginOf(name: string): string | undefined {
    return this.pluginPlace(name)?.plugin;
  }

  /** The nodes on which a plugin has a volume of this name. */
  pluginNodes(name: string): readonly Id[] {
    return [...(this.plugins.get(name)?.keys() ?? [])];
  }

  /** One of the nodes on which a plugin has a volume of this name. */
  pluginPlace(name: string): { readonly nodeId: Id; readonly plugin: string } | undefined {
    const [first] = this.plugins.get(name) ?? [];
    return first && { nodeId: first[0], plugin: first[1] };
  }

  private tell(nodeId: Id): void {
    for (const listener of this.listeners) {
      listener(nodeId);
    }
  }

  private drop(name: string, nodeId: Id): void {
    without(this.byName, name, nodeId);
    without(this.plugins, name, nodeId);
  }
}

function without(index: Map<string, Set<Id> | Map<Id, string>>, name: string, nodeId: Id): void {
  const nodes = index.get(name);
  nodes?.delete(nodeId);
  if (nodes?.size === 0) {
    index.delete(name);
  }
}
