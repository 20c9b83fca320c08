// What `docker events` shows, and how the parts of this node report it. A part emits an event in one line, and never waits.

/** With the kinds of objects that only the managers have. */
export type EventType =
  'config' | 'container' | 'daemon' | 'image' | 'network' | 'node' | 'secret' | 'service' | 'volume';

export type EventAttributes = Readonly<Record<string, string>>;

export interface NodeEvent {
  readonly type: EventType;
  /** In Docker's words: `create`, `exec_start: ls -l`, `health_status: healthy` … */
  readonly action: string;
  /** Of the object, as Docker's events name it: an image that was pulled goes by its reference, a volume by its name. */
  readonly id: string;
  readonly attributes: EventAttributes;
}

/** An event as readers get it. */
export interface DatedEvent extends NodeEvent {
  /** `local`: of this node. `swarm`: of an object that the managers keep. */
  readonly scope: 'local' | 'swarm';
  /** Epoch µs. No two events of this node have the same. */
  readonly timeMicros: number;
}

/** Never waits and never throws. */
export type EmitEvent = (event: NodeEvent) => void;

/**
 * Emits an event of a container, a plain one or a task's. Its name, image and labels are added.
 * @param containerId as the runtime knows it
 * @example runtime.emit(id, 'kill', { signal: '15' });
 */
export type EmitContainerEvent = (containerId: string, action: string, attributes?: EventAttributes) => void;
