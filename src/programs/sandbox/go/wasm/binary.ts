// The binary format of WebAssembly: https://webassembly.github.io/spec/core/binary/

export const SECTION = { custom: 0, import: 2, memory: 5, global: 6, export: 7, code: 10 } as const;
export const OPCODE = {
  block: 0x02,
  loop: 0x03,
  if: 0x04,
  end: 0x0b,
  br: 0x0c,
  brTable: 0x0e,
  call: 0x10,
  drop: 0x1a,
  localGet: 0x20,
  localSet: 0x21,
  globalGet: 0x23,
  globalSet: 0x24,
  memorySize: 0x3f,
  i32Const: 0x41,
  f32Const: 0x43,
  f64Const: 0x44,
  i32Eqz: 0x45,
  i32Add: 0x6a,
  i32Sub: 0x6b,
  prefix: 0xfc,
} as const;
/** The size of a WebAssembly module's header: the magic number and the version. */
export const HEADER_BYTES = 8;

export interface Section {
  readonly id: number;
  readonly content: Buffer;
}

export class Reader {
  readonly bytes: Buffer;
  at: number;

  constructor(bytes: Buffer, at = 0) {
    this.bytes = bytes;
    this.at = at;
  }

  get isAtEnd(): boolean {
    return this.at >= this.bytes.length;
  }

  /** Reads an unsigned LEB128 number. */
  number(): number {
    for (let value = 0, factor = 1; ; factor *= 128) {
      const byte = this.bytes.readUInt8(this.at++);
      value += (byte & 0x7f) * factor;
      if (byte < 0x80) return value;
    }
  }

  /** Reads a length, and then that many bytes. */
  sized(): Buffer {
    const size = this.number();
    this.at += size;
    return this.bytes.subarray(this.at - size, this.at);
  }

  name(): string {
    const size = this.number();
    this.at += size;
    return this.bytes.toString("latin1", this.at - size, this.at);
  }
}

/** Reads the sections of a WebAssembly module, or the subsections of its name section. */
export function readSections(reader: Reader): readonly Section[] {
  const sections: Section[] = [];
  while (!reader.isAtEnd) sections.push({ id: reader.number(), content: reader.sized() });
  return sections;
}

/** Encodes a non-negative number as LEB128. The encoding is valid both as signed and as unsigned LEB128. */
export function encodeNumber(value: number): number[] {
  const bytes: number[] = [];
  for (; value >= 0x40; value = Math.floor(value / 128)) bytes.push(0x80 | (value % 128));
  return [...bytes, value];
}

/** Appends items to the content of a section that is a vector, and updates the item count. */
export function appendItems(content: Buffer, items: readonly (readonly number[])[]): Buffer {
  const reader = new Reader(content);
  const count = encodeNumber(reader.number() + items.length);
  return Buffer.concat([Buffer.from(count), content.subarray(reader.at), Buffer.from(items.flat())]);
}
