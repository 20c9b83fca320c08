// Saves the records of volumes together with their size limits, each of which has a project of the file system.
import { WorkQueue } from '../../shared/async/work_queue.ts';
import { planOf } from '../../shared/model/volumes/volume_options.ts';
import type { LocalVolume } from './api.ts';
import { freeProject, limitSize } from './size_limit.ts';
import { type VolumeDefinition, VolumeRecords } from './volume_records.ts';

export class SizedRecords {
  private readonly records: VolumeRecords;
  private readonly directory: string;
  /** Two volumes that chose a project at the same time would share one limit. */
  private readonly projects = new WorkQueue();

  constructor(dependencies: { readonly records: VolumeRecords }, options: { readonly directory: string }) {
    this.records = dependencies.records;
    this.directory = options.directory;
  }

  /** Saves the volume, and sets its size limit if it has one. */
  async write(definition: VolumeDefinition, records = this.records): Promise<LocalVolume> {
    const { sizeBytes } = planOf(definition);
    if (sizeBytes === 0 && definition.project === undefined) {
      return records.put(definition);
    }
    // A staged volume is only counted, because rsync needs room for a second copy of a changed file.
    const limit = records === this.records ? sizeBytes : 0;
    return this.projects.run(async () => {
      const project =
        definition.project ??
        freeProject(this.directory, [...(await this.records.staged()), ...(await this.records.all())]);
      return records.put({ ...definition, project }, (path) => limitSize(path, project, limit));
    });
  }

  /** Gives a staged volume its limit, and then its place. */
  async install(id: string, name: string, aside: string): Promise<void> {
    const staged = await new VolumeRecords({ directory: this.records.stagingPath(id) }).get(name);
    if (staged?.project !== undefined) {
      await limitSize(staged.mountpoint, staged.project, planOf(staged).sizeBytes);
    }
    await this.projects.run(() => this.records.install(id, name, aside));
  }
}
