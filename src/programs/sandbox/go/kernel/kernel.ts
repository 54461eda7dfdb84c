import { constants } from "node:fs";
import type { ClockReading, Effect, Micros, ProcessId } from "../../../../../models/kernel/index.ts";
import type { BackgroundSync } from "../../../../engine/simulator/background-syncs.ts";
import { randomBits, randomUniform, type StreamKey, streamKey } from "../../../../engine/simulator/random.ts";
import { diskStateOf } from "../../node/disk-state.ts";
import type { HttpAnswer } from "../../node/http.ts";
import type { BootDisk, ProgramConfig, ProgramTypes } from "../../node/machine.ts";
import type { ShippedFile } from "../../node/modules/project.ts";
import { newProcessId } from "../../node/program-config.ts";
import { createDisk } from "../../node/realm/disk.ts";
import type { DiskRecord } from "../../node/realm/disk-records.ts";
import type { ProgramStatus, SupervisorMessage } from "../../node/realm/lifecycle.ts";
import type { Breakage, ConnectionEnd, Segment } from "../../node/realm/segments.ts";
import { assignAddresses, type Network } from "../../node/realm/sockets.ts";
import type { StreamLine } from "../../node/realm/standard-streams.ts";
import { createTcp } from "../../node/realm/tcp.ts";
import { Variations } from "../../node/realm/variations.ts";
import { culpritsOf, type GoFrame } from "../output/stack.ts";
import { Clock } from "./clock.ts";
import { createDevice, createPipe, type Descriptor, Descriptors, NO_BYTES } from "./descriptors.ts";
import { fail, SystemError, UV_ERRNO } from "./errors.ts";
import { Files } from "./files.ts";
import { Output } from "./output.ts";
import { GoroutinePauses, type PauseMessage } from "./pauses.ts";
import { isDrawOfPrime, primeNear } from "./primes.ts";
import { Exchange } from "./requests.ts";
import { type Listener, Sockets } from "./sockets.ts";

type Message =
  | Segment
  | Breakage
  | PauseMessage
  | StreamLine
  | SupervisorMessage
  | { readonly kind: "durable"; readonly serial: number };

/** The services that the simulated kernel needs from the code that runs the program. */
export interface KernelHost {
  shippedFile(path: string): ShippedFile | undefined;
  reportGap(name: string): void;
  /**
   * Returns the Go stack of the system call that is being handled, innermost frame first. Not available while package
   * initializers run.
   */
  frames(): readonly GoFrame[];
  /** Returns the size of that stack, in bytes. */
  stackDepth(): number;
  /** Called when a goroutine begins an HTTP request. */
  onRequest(method: string, path: string): void;
  /** Called when the running goroutine turns out to wait in a busy loop. */
  onBusyLoop(): void;
}

const SIGTERM = 15;
/**
 * The lowest source port for the requests of simulated clients. Their ports do not overlap with those of the program's
 * own connections.
 */
const FIRST_CLIENT_PORT = 16_384;

/** The simulated operating system of a Go program, from one start to its exit. It holds no WebAssembly state. */
export class Kernel {
  readonly config: ProgramConfig;
  readonly host: KernelHost;
  readonly clock: Clock;
  readonly output = new Output();
  readonly descriptors = new Descriptors();
  readonly devices: ReadonlyMap<string, Descriptor>;
  readonly network: Network<Segment>;
  readonly files: Files;
  readonly sockets: Sockets;
  readonly pauses: GoroutinePauses;
  readonly variations: Variations;
  /** The process ID, unless it is the usual one. */
  readonly newPid: number | undefined;
  hasReadNewPid = false;
  /**
   * The events to deliver to the program: signal numbers, and the addresses of goroutines whose calls have completed.
   */
  readonly events: number[] = [];
  /** The time at which Go's next timer is due, or null if there is no timer. */
  timerUs: Micros | null = null;
  exitCode: number | null = null;
  hasCrashed = false;
  /** When the program last read its standard input, and found it at its end. */
  endOfInputUs = Number.NEGATIVE_INFINITY;
  /** Standard input and its other end, for a program that gets messages there. */
  readonly #inputPipe = createPipe();
  /**
   * The program's response to the most recent `probe` request, which properties read as `state.seen`. Null before the
   * first response.
   */
  seen: HttpAnswer | null = null;
  #told: ProgramStatus["told"] = null;
  readonly #tcp: ReturnType<typeof createTcp>;
  #effects: Effect<ProgramTypes>[] = [];
  /**
   * The effects that go at the end of the step's list, because all effects after a synced write wait for that write.
   */
  #trailing: Effect<ProgramTypes>[] = [];
  #tasks: { readonly dueUs: Micros; readonly run: () => void }[] = [];
  readonly #durable = new Map<number, () => void>();
  readonly #requests = new Map<string, Exchange>();
  #armedUs: Micros | null = null;
  #serial = 0;
  readonly #key: StreamKey;
  #draws = 0;
  readonly #entropyKeys: { readonly initial: StreamKey; readonly live: StreamKey };
  #entropyWords = 0;

  constructor(config: ProgramConfig, host: KernelHost, reading: ClockReading, { records, hostBoots }: BootDisk) {
    const { id, peers, services = {}, goPeers = [] } = config;
    const start = `${id}/${hostBoots}/${reading.now}`;
    this.config = config;
    this.host = host;
    this.newPid = newProcessId(config, reading.now);
    this.clock = new Clock(reading);
    this.#key = streamKey(config.seed, `kernel/${start}`);
    this.#entropyKeys = { initial: streamKey(id, "initializers"), live: streamKey(config.seed, `entropy/${start}`) };

    const random = () => this.random();
    const after = (us: number, run: () => void) =>
      void this.#tasks.push({ dueUs: this.clock.now + Math.ceil(us), run });
    const send = (to: ProcessId, message: Message) => void this.#effects.push({ kind: "send", to, message });
    const shared = { id, peers, services, gateway: config.gateway, socketPeers: config.socketPeers, uv: UV_ERRNO };
    this.network = { ...assignAddresses(shared), later: (run) => after(0, run), send };
    const seed = randomBits(streamKey(config.seed, `variations/${start}`), 0, 0);
    this.variations = new Variations(config.variations ?? {}, seed, after);
    this.#tcp = createTcp(
      shared,
      this.network,
      random,
      () => `${this.clock.now}.${++this.#serial}`,
      () => this.clock.now,
      this.variations,
    );
    this.pauses = new GoroutinePauses({
      resume: (goroutine) => void this.events.push(goroutine),
      tell: (message) => send(id, message),
      after,
      frames: host.frames,
    });
    this.sockets = new Sockets(id, goPeers, this.network, this.#tcp);

    const disk = createDisk(
      { uv: UV_ERRNO, constants: { fs: constants }, shippedFile: host.shippedFile },
      {
        monitor: diskStateOf(config).monitor(() => {
          const [caller] = this.clock.isLive ? culpritsOf(host.frames()) : [];
          return caller && `${caller.file}:${caller.line}`;
        }),
        errors: { UVException: SystemError },
        clock: this.clock,
        random,
        after,
        variations: this.variations,
        record: (record, sync = false) => void this.#effects.push({ kind: "persist", record, sync }),
        sync: (record, then) => this.#sync(record, then),
      },
      { unsupported: (name) => this.unsupported(name) },
    );
    this.files = new Files(disk);
    // Each peer decides which of its connections notice a power failure.
    if (disk.mount(records as readonly DiskRecord[], hostBoots))
      for (const peer of peers) if (peer !== id) send(peer, { kind: "gone" });

    const { stdout, stderr } = this.output;
    const source = (read: (length: number) => Buffer) => createDevice(read, () => {});
    const empty = source(() => NO_BYTES);
    const entropy = source((length) => this.entropy(length));
    const zero = source((length) => Buffer.alloc(length));
    const noInput = source(() => {
      this.endOfInputUs = this.clock.now;
      return NO_BYTES;
    });
    const stdin = config.channel === undefined ? noInput : this.#inputPipe[0];
    if (config.channel !== undefined) this.output.sendLine = (text) => send(id, { kind: "stdout", text });
    const devices = { null: empty, stdin, stdout, stderr, zero, random: entropy, urandom: entropy };
    this.devices = new Map(Object.entries(devices).map(([name, device]) => [`/dev/${name}`, device]));
    for (const stream of [stdin, stdout, stderr]) this.descriptors.add(stream);
  }

  get status(): ProgramStatus {
    return {
      isListening: this.#clientListener !== undefined,
      ports: this.#tcp.ports(),
      hiddenPorts: this.#tcp.hiddenPorts(),
      unknownNames: [...this.network.unknownNames],
      told: this.#told,
      hasCrashed: this.hasCrashed,
    };
  }

  get connections(): readonly ConnectionEnd[] {
    return this.#tcp.connections();
  }

  /** A number in [0, 1) for a decision of the kernel. */
  random(): number {
    return randomUniform(this.#key, this.#draws++, 0);
  }

  /** Random bytes for the program. Package initializers get the same ones at every start on a host. */
  entropy(length: number): Buffer {
    const key = this.#entropyKeys[this.clock.isLive ? "live" : "initial"];
    const bytes = Buffer.allocUnsafe(length + 3);
    for (let at = 0; at < length; at += 4) bytes.writeInt32LE(randomBits(key, this.#entropyWords++, 0), at);
    const drawn = bytes.subarray(0, length);
    return this.clock.isLive && isDrawOfPrime(length, this.host.frames) ? primeNear(drawn) : drawn;
  }

  /** Reports an unsupported call, and fails the call with ENOSYS. */
  unsupported(name: string): never {
    this.host.reportGap(name);
    fail("ENOSYS");
  }

  /** Begins a step by applying an input from the simulator. The caller runs the program afterwards. */
  begin(kind: string, { now, wall }: ClockReading, from: string, body: unknown): void {
    Object.assign(this.clock, { now, wall });
    this.output.printed = [];
    if (kind === "receive") this.#receive(from, body as Message);
    else if (kind === "request") this.#request(from, body as ProgramTypes["request"]);
    else this.#armedUs = null;
    const due = this.#tasks.filter(({ dueUs }) => dueUs <= now);
    this.#tasks = this.#tasks.filter(({ dueUs }) => dueUs > now);
    for (const { run } of due) run();
  }

  /**
   * Ends a step once the program has paused or exited, and returns the step's effects for the simulator. If the program
   * has exited, first flushes its output and closes its connections.
   */
  finish(): readonly Effect<ProgramTypes>[] {
    if (this.exitCode !== null) {
      this.output.flush();
      for (const request of this.#requests.values()) request.close();
      this.#tcp.closeAll();
      this.#trailing.push({ kind: "note", name: "exit" });
    }
    const effects = [...this.#effects, ...this.#trailing, ...this.#armTimer()];
    this.#effects = [];
    this.#trailing = [];
    return effects;
  }

  #armTimer(): readonly Effect<ProgramTypes>[] {
    const first = Math.min(this.timerUs ?? Number.POSITIVE_INFINITY, ...this.#tasks.map(({ dueUs }) => dueUs));
    const dueUs = this.exitCode === null && Number.isFinite(first) ? first : null;
    if (dueUs === this.#armedUs) return [];
    this.#armedUs = dueUs;
    if (dueUs === null) return [{ kind: "cancelTimer", name: "wake" }];
    const us = Math.max(1, dueUs - this.clock.now);
    return [{ kind: "setTimer", name: "wake", minUs: us, maxUs: us }];
  }

  /**
   * Persists a record with sync, and calls `then` once it is durable. The process learns of that through a message that
   * it sends to itself after the write.
   */
  #sync(record: DiskRecord, then: () => void): void {
    const message: Message = { kind: "durable", serial: ++this.#serial };
    this.#durable.set(message.serial, then);
    const persist: BackgroundSync<DiskRecord> = { kind: "persist", record, sync: true, isBackground: true };
    this.#trailing.push(persist, { kind: "send", to: this.config.id, message });
  }

  #receive(from: ProcessId, message: Message): void {
    if (message.kind === "durable") {
      this.#durable.get(message.serial)?.();
      this.#durable.delete(message.serial);
    } else if (message.kind === "sigterm" || message.kind === "runToEnd") {
      this.#told = message.kind;
      if (message.kind === "sigterm") this.events.push(SIGTERM);
    } else if (message.kind === "break") this.#tcp.breakEnd(message);
    else if (message.kind === "stdin") this.#writeInput(message.text);
    else if ("pause" in message) this.pauses.receive(message);
    else if ("connection" in message || message.kind === "gone") this.#tcp.receive(from, message as Segment);
  }

  #writeInput(line: string): void {
    try {
      this.#inputPipe[1].write(Buffer.from(`${line}\n`));
    } catch (error) {
      // The program has closed its standard input, so the line is lost.
      if (!(error instanceof SystemError)) throw error;
    }
  }

  get #clientListener(): Listener | undefined {
    return [...this.sockets.listeners].find(({ local }) => local.port === (this.config.port ?? local.port));
  }

  #request(id: string, body: ProgramTypes["request"]): void {
    if ("stream" in body && body.stream !== "open") {
      this.#requests.get(id)?.control(body);
      if (body.stream === "cancel") this.#requests.delete(id);
      return;
    }
    const respond = (response: HttpAnswer) => {
      if ("look" in body) this.seen = "error" in response ? response : { status: response.status, body: response.body };
      this.#effects.push({ kind: "reply", id, response });
      if (!("isPartial" in response)) this.#requests.delete(id);
    };
    const listener = this.#clientListener;
    if (listener === undefined) return void respond({ error: "the program listens on no port" });
    const request = "look" in body ? body.look : body;
    try {
      const exchange = new Exchange(request, {
        listener,
        sourcePort: FIRST_CLIENT_PORT + (++this.#serial % FIRST_CLIENT_PORT),
        variations: "look" in body ? null : this.variations,
        isStream: "stream" in body,
        grpc: request.grpc === undefined ? undefined : this.config.grpcMethods!(request.grpc),
        isListening: () => this.exitCode === null && this.sockets.listeners.has(listener),
        respond,
        reportGap: this.host.reportGap,
      });
      this.#requests.set(id, exchange);
    } catch (error) {
      respond({ error: (error as Error).message });
    }
  }
}
