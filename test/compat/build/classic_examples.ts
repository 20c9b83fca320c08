// biome-ignore-all lint/suspicious/noTemplateCurlyInString: variables of Dockerfiles look like this.
// Dockerfiles that Docker's classic builder understands too, with the files and config that must come out of both builders.
import type { Example } from './project.ts';

export const CLASSIC_EXAMPLES: readonly Example[] = [
  {
    name: 'ARG before FROM, in a stage, under ENV, and for proxies',
    text: `ARG TAG=1
ARG OUTER=outer
FROM box:$TAG
ARG OUTER
ARG WHO=world
ARG HIDDEN=arg
ENV HIDDEN=env
RUN echo "[$TAG] $OUTER $WHO $HIDDEN $no_proxy [$UNNAMED]" > /out`,
    args: ['--build-arg', 'WHO=you', '--build-arg', 'no_proxy=here', '--build-arg', 'UNNAMED=x'],
    tree: { out: '[] outer you env here []' },
    config: { Env: ['PATH=/bin', 'HIDDEN=env'] },
  },
  {
    name: 'ENV and LABEL with quotes, defaults and the old form',
    text: `FROM box:1
MAINTAINER Ada <ada@example.org>
ENV A=1 B="two $A" C=three\\ words\\ here
ENV OLD the old $A
env PATH=/opt:$PATH D=\${NONE:-default} E=\${A:+set} F='$A'
LABEL "a b"="c d" version=$A`,
    args: ['--label', 'version=2', '--label', 'plain=$A'],
    tree: {},
    config: {
      Author: 'Ada <ada@example.org>',
      Env: [
        'PATH=/opt:/bin',
        'A=1',
        'B=two ',
        'C=three words here',
        'OLD=the old 1',
        'D=default',
        'E=set',
        'F=$A',
      ],
      Labels: { 'a b': 'c d', version: '2', plain: '$A' },
    },
  },
  {
    name: 'ports, volumes, the stop signal and a health check',
    text: `FROM box:1
ARG PORT=80
EXPOSE $PORT 53/UDP 7000-7001
VOLUME ["/tmp"]
VOLUME /root /www
STOPSIGNAL SIGQUIT
HEALTHCHECK --interval=1m30s --timeout=500ms --start-period=2s --retries=4 CMD test -e /ok`,
    tree: {},
    config: {
      ExposedPorts: { '80/tcp': {}, '53/udp': {}, '7000/tcp': {}, '7001/tcp': {} },
      Volumes: { '/tmp': {}, '/root': {}, '/www': {} },
      StopSignal: 'SIGQUIT',
      Healthcheck: {
        Test: ['CMD-SHELL', 'test -e /ok'],
        Interval: 9e10,
        Timeout: 5e8,
        StartPeriod: 2e9,
        Retries: 4,
      },
    },
  },
  {
    name: 'SHELL, and an ENTRYPOINT that drops the CMD of the base',
    text: `FROM box:1
SHELL ["/bin/env", "BY=shell", "sh", "-c"]
ENTRYPOINT exit 1
HEALTHCHECK NONE
RUN echo $BY "<<NO" $((1<<2)) > /out
RUN ["touch", "/$BY"]`,
    tree: { out: 'shell <<NO 4', $BY: '' },
    config: {
      Cmd: undefined,
      Shell: ['/bin/env', 'BY=shell', 'sh', '-c'],
      Entrypoint: ['/bin/env', 'BY=shell', 'sh', '-c', 'exit 1'],
      Healthcheck: { Test: ['NONE'] },
    },
  },
  {
    name: 'USER and WORKDIR',
    text: `FROM box:1
WORKDIR /unused
WORKDIR /app
WORKDIR x/../sub
USER nobody
RUN echo $(id -u) $PWD > /tmp/out
CMD echo hello`,
    tree: {
      unused: 'directory',
      app: 'directory',
      'app/sub': 'directory',
      'tmp/out': '65534 /app/sub, owner 65534:65534',
    },
    config: { User: 'nobody', WorkingDir: '/app/sub', Cmd: ['/bin/sh', '-c', 'echo hello'] },
  },
  {
    name: 'COPY of folders, links and names with spaces',
    text: `FROM box:1
ARG NAME="größe 1"
COPY src /app
COPY empty /made
COPY link /followed
COPY src/a.txt /tmp
COPY ["$NAME", "/ü 2"]`,
    files: { 'größe 1': 'large' },
    tree: {
      app: 'directory',
      'app/a.txt': 'a',
      'app/deep': 'directory',
      'app/deep/b.txt': 'b',
      'app/run.sh': 'ran, mode 755',
      made: 'directory',
      followed: 'a',
      'tmp/a.txt': 'a',
      'ü 2': 'large',
    },
  },
  {
    name: 'COPY of patterns, one of which names nothing',
    text: 'FROM box:1\nCOPY src/[a-c].tx? s*/de* yarn.lock* /picked/',
    tree: { picked: 'directory', 'picked/a.txt': 'a', 'picked/b.txt': 'b' },
  },
  {
    name: 'COPY --chown by number and name',
    text: `FROM box:1
COPY --chown=5 src/a.txt /new/dir/
COPY --chown=nobody:nogroup src/deep /named
COPY --chown=5:6 src/deep /root`,
    tree: {
      new: 'directory, owner 5:5',
      'new/dir': 'directory, owner 5:5',
      'new/dir/a.txt': 'a, owner 5:5',
      named: 'directory, owner 65534:65534',
      'named/b.txt': 'b, owner 65534:65534',
      'root/b.txt': 'b, owner 5:6',
    },
  },
  {
    name: 'ADD unpacks archives and nothing else',
    text: 'FROM box:1\nADD *.gz /added/\nCOPY packed.tar.gz /',
    tree: {
      added: 'directory',
      'added/deep': 'directory, owner 7:8',
      'added/deep/b.txt': 'b, owner 7:8',
      'added/plain.gz': 'binary',
      'packed.tar.gz': 'binary',
    },
  },
  {
    name: 'RUN deletes, replaces and links files, and COPY follows links',
    text: `FROM box:1
RUN rm -r /www /etc/group && mkdir /www && echo x > /www/a && ln /www/a /www/b && chmod 4750 /www/a && ln -s /www /site
COPY src/a.txt /site/`,
    tree: {
      'etc/group': 'deleted',
      'www/cgi-bin': 'deleted',
      'www/cgi-bin/index.cgi': 'deleted',
      site: 'symbolic-link /www',
      'www/a': 'x, mode 4750',
      'www/b': 'hard-link www/a, mode 4750',
      'www/a.txt': 'a',
    },
  },
  {
    name: 'stages by name and number up to a target',
    text: `FROM box:1 AS One
RUN echo one > /one && chown 3:4 /one
FROM box:1 AS two
COPY --from=one /one /
ENV FROM_TWO=yes
FROM two AS wanted
COPY --from=0 --chown=1:1 one /again
FROM box:1
RUN exit 3`,
    args: ['--target', 'wanted'],
    tree: { one: 'one, owner 3:4', again: 'one, owner 1:1' },
    config: { Env: ['PATH=/bin', 'FROM_TWO=yes'] },
  },
  {
    name: 'an image from nothing with a file of another image',
    text: 'FROM scratch\nWORKDIR /\nCOPY --from=box:1 /bin/busybox /\nCMD ["true"]\nENTRYPOINT ["/busybox"]',
    isFromScratch: true,
    tree: { busybox: 'binary, mode 755' },
    config: {
      Env: ['PATH=/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin'],
      WorkingDir: '/',
      Cmd: ['true'],
      Entrypoint: ['/busybox'],
    },
  },
  {
    name: 'ONBUILD runs in the child alone',
    text: `FROM box:1 AS parent
ONBUILD COPY --chown=2:2 src/a.txt /
ONBUILD RUN cat /a.txt >> /out
FROM parent AS child
FROM child
ONBUILD RUN later`,
    tree: { 'a.txt': 'a, owner 2:2', out: 'a' },
    config: { OnBuild: ['RUN later'] },
  },
  {
    name: 'a file from Windows with another escape character',
    text: '\ufeff# escape=`\r\nFROM box:1\r\nENV DIR=c:\\app `\r\n  # a comment\r\n  PLAIN=`$DIR\r\n',
    tree: {},
    config: { Env: ['PATH=/bin', 'DIR=c:\\app', 'PLAIN=$DIR'] },
  },
  {
    name: '.dockerignore with exceptions, which hides itself and the Dockerfile',
    text: 'FROM box:1\nCOPY . /',
    files: {
      '.dockerignore': '# none\n*.gz\n/empty/\n**/*.txt\n!src/deep/*.txt\nsrc/r?n.*\nDockerfile\n.docker*\n',
    },
    tree: {
      link: 'symbolic-link src/a.txt',
      src: 'directory',
      'src/deep': 'directory',
      'src/deep/b.txt': 'b',
    },
  },
  {
    name: 'the network and limits of steps',
    text: `FROM box:1
RUN echo $(ls /sys/class/net | grep -c eth) $(ulimit -n) $(grep db$ /etc/hosts) $(grep /dev/shm /proc/mounts | grep -o size=[0-9]*) \\
  $(cat /sys/fs/cgroup/memory.max /sys/fs/cgroup/memory/memory.limit_in_bytes 2>/dev/null) > /out`,
    args: [
      '--no-cache',
      '--network=none',
      '--ulimit=nofile=99',
      '--add-host=db:127.0.0.9',
      '--shm-size=2m',
      '--memory=64m',
    ],
    tree: { out: '0 99 127.0.0.9 db size=2048 67108864' },
  },
];
