// The differences from dockerd that stay, by their rows in docs/from-docker-swarm.md. They match lines of `differences`.
export const KNOWN: Readonly<Record<string, readonly RegExp[]>> = {
  'statuses of refusals': [/status: (?:500 => (?:4\d\d|501)|4\d\d => (?:4\d\d|50[13]))$/],
  'lenient reading': [
    /(?:ro,rw"\]\}\}|IOMaximumIOps.*|"a:b"\]\}\}|"Entrypoint":\[""\]\}|limit=x|resize\?h=5|scope=global|"Aliases":\["x"\]\}\}) status: [45]\d\d => 20\d$/,
    /^GET \/(?:networks|plugins|configs)\?filters=.* status: [45]00 => 200$/,
  ],
  'a signal to a paused container': [/^after POST \S+paused\/kill\?signal=WINCH body: "running 0"/],
  'a call while the container ends': [/brief.* status: (?:409|500) => 20\d$/],
  'ports that no network can publish': [/^GET \/containers\/(?:inner|none)\/json body: nothing => object$/],
  'the namespace of a stopped container': [/stopped.*\.Sandbox(?:ID|Key): /],
  'a pull of an image that is here': [/fromImage.*layers: nothing => \["Already exists"\]$/],
  'early refusals': [
    /(?:"Volumes":\{"v".*|"Test":\["OTHER".*|"NetworkMode":"container:missing.*) status: 201 => 400$/,
  ],
  'wrong queries': [/(?:tail=x|^events .*other.*|\/tag\?) status: 200 => 400$/],
  'options in `inspect`': [
    /shown\.(?:Config\.ExposedPorts|HostConfig\.(?:Cgroup|CpuCount|KernelMemoryTCP|LogConfig\.Config))\b/,
    /"host".* shown\.HostConfig\.PortBindings:/,
  ],
  'fields that dockerd 26 drops': [
    /^sent \w+ \d+ shown\.\S+: absent => /,
    // The mount of an image.
    /^sent containers 10 status: 400 => 201$/,
  ],
  "a service's networks beside its template": [/^sent services \d+ shown\.Networks: list of 1 => absent$/],
  'ignored options': [
    /(?:Kernel\w+|Cgroup|CpuCount|Ulimits|cache-disabled)".*warns: false => true$/,
    /body\.Warning: "" => /,
  ],
  '`Mounts`': [/Mounts\.0\.Mode: "z" => ""$/, /Tmpfs.* shown\.Mounts: nothing => list of 1$/],
  "the engine's own parts": [
    /\.(?:Runtime|GraphDriver\.Data|DockerVersion|Parent|KernelMemoryTCP): /,
    /^ls \/dev:/,
  ],
  'fields and filters of old versions': [
    /MaskedPaths: .*interrupts/,
    /^GET \/images\/.* body\.Config\.(?:Hostname|Domainname|Attach\w+|Tty|OpenStdin|StdinOnce|Image|StopTimeout): /,
    /"expose".* nothing => /,
  ],
  'files that the engine adds': [
    /export body\.(?:\.dockerenv|dev\/\w+\/?|etc\/(?:hostname|hosts|resolv\.conf|mtab)):/,
    /(?:created|stopped)\/archive\?path=\/etc\/hostname /,
    /stopped.*\.(?:ResolvConf|Hostname|Hosts)Path: /,
    /^readlink \/etc\/mtab/,
  ],
  "a container's own line in `/etc/hosts`": [/^\/etc\/hosts: /],
  '`bridge`, `host` and `none`': [
    /Networks\.none\.(?:Network|Endpoint)ID: /,
    /^GET \/networks\/bridge body\.(?:Id|EnableIPv6|IPAM\.Config|Options\.\S+\.(?:name|mtu)):/,
  ],
  'a port on all addresses': [/80\/tcp: list of 2 => list of 1$/],
  'other options of bridges': [/(?:iface_prefix|masquerade|inhibit_ipv4":"true).* status: 201 => 501$/],
  'streams without an upgrade': [/type: \S+raw-stream" => \S+multiplexed-stream"$/],
  'an `exec` that cannot start': [/exec missing body\.(?:std|ExitCode)/],
  'services and tasks': [
    /body\.(?:Endpoint\.Spec|0\.Labels): nothing => object$/,
    /(?:ContainerSpec\.DNSConfig|tasks body\.0\.Volumes): nothing => absent$/,
  ],
  "a task's id": [/^a container by its task's id /],
  '`OPTIONS` and single plugins': [/^OPTIONS \/info /],
};
