// Cuts what a client sends into requests whose end can be recognized in the answer.
import { buildMessage, type Message, parseMessages, sqlBytesOf, stringsOf, valuesOf, withSql } from "../protocol.ts";
import { PRESENT, rewriteSql } from "../rewrite.ts";
import { keywordOf, type Statement, splitStatements } from "../sql.ts";
import { type Timeouts, timeoutSetBy } from "../timeouts.ts";

/** What matters to us in a query or a prepared statement. */
interface Analysis {
  /** The bytes as Latin-1, so that any encoding passes unchanged. */
  readonly sql: string;
  readonly gaps: readonly string[];
  /** It may write, and means the same inside a transaction block. */
  readonly writes: boolean;
  readonly listens: boolean;
  /** The timeouts that it sets before anything that can wait. */
  readonly leadingTimeouts: Timeouts;
  /** It sets one between statements that can wait, so we cannot know whether that has happened. */
  readonly hasLateTimeout: boolean;
  /** Statements with a string such as 'now', which is replaced by a parameter. */
  readonly doubts: readonly Doubt[];
}

/** A value that reads the real clock if its parameter is of a type of date or time. */
export interface Doubt {
  readonly sql: string;
  readonly parameter: number;
  readonly value: string;
}

export interface Request extends Omit<Analysis, "sql"> {
  readonly messages: readonly Message[];
  /** After it, the session's timeouts may be different. */
  readonly mentionsTimeout: boolean;
}

/** Query, Sync, FunctionCall and Terminate. */
const ENDS = new Set(["Q", "S", "F", "X"]);
/** CopyDone, CopyFail and Terminate. */
const COPY_ENDS = new Set(["c", "f", "X"]);

/** The messages of one client. */
export class Inbox {
  readonly #messages: Message[] = [];
  readonly #prepared = new Map<string, Analysis>();
  #rest: Buffer = Buffer.alloc(0);

  add(bytes: Buffer): void {
    const { messages, rest } = parseMessages(Buffer.concat([this.#rest, bytes]), false);
    for (const message of messages) this.#messages.push(message);
    this.#rest = rest;
  }

  /** The connection has ended. As in Postgres, what has arrived is still carried out. */
  close(): void {
    this.#messages.push(buildMessage("X"));
  }

  /** The number of messages in the next request; 0: it is not yet complete. */
  nextLength(isCopying: boolean): number {
    const end = this.#messages.findIndex(({ kind }) => (isCopying ? COPY_ENDS : ENDS).has(kind));
    return 1 + (end !== -1 || isCopying ? end : this.#messages.findLastIndex(({ kind }) => kind === "H"));
  }

  take(isCopying: boolean): Request {
    const run: Analysis[] = [];
    const gaps: string[] = [];
    const doubts: Doubt[] = [];
    const messages = this.#messages.splice(0, this.nextLength(isCopying)).map((message) => {
      const { kind } = message;
      if (kind === "B") {
        const prepared = this.#prepared.get(stringsOf(message, 2)[1]!);
        if (prepared === undefined) return message;
        run.push(prepared);
        for (const [parameter, value] of valuesOf(message).entries())
          if (value !== null && PRESENT.test(value)) doubts.push({ sql: prepared.sql, parameter, value });
      }
      if (kind !== "Q" && kind !== "P") return message;
      const analysis = analyze(sqlBytesOf(message).toString("latin1"));
      if (kind === "Q") run.push(analysis);
      else this.#prepared.set(stringsOf(message, 1)[0]!, analysis);
      gaps.push(...analysis.gaps);
      doubts.push(...analysis.doubts);
      return withSql(message, Buffer.from(analysis.sql, "latin1"));
    });
    const texts = [
      ...run.map(({ sql }) => sql),
      ...messages.filter(({ kind }) => kind === "B").map(({ bytes }) => bytes.toString("latin1")),
    ];
    return {
      ...{ messages, gaps, doubts },
      writes: run.some(({ writes }) => writes),
      listens: run.some(({ listens }) => listens),
      leadingTimeouts: Object.assign({}, ...run.map(({ leadingTimeouts }) => leadingTimeouts)),
      hasLateTimeout: run.some(({ hasLateTimeout }) => hasLateTimeout),
      mentionsTimeout: texts.some((text) => /_timeout|\b(reset|discard)\s+all\b/i.test(text)),
    };
  }
}

/** Programs send the same statements again and again. */
const analyses = new Map<string, Analysis>();
const ANALYSES_MAX = 2000;

function analyze(written: string): Analysis {
  const known = analyses.get(written);
  if (known !== undefined) return known;
  const statements = splitStatements(written);
  const words = statements.map(({ tokens }) => tokens.map(keywordOf));
  const mayWait = words.map(([first]) => !/^(set|reset|begin|start|commit|end|rollback)$/.test(first!));
  const isSet = statements.map((statement) => timeoutSetBy(statement) !== null);
  const firstWait = mayWait.includes(true) ? mayWait.indexOf(true) : statements.length;
  const analysis: Analysis = {
    ...rewriteSql(written, true, statements),
    writes: words.every(fitsInTransaction) && words.some(mayWrite),
    listens: /\blisten\b/i.test(written),
    leadingTimeouts: Object.assign({}, ...statements.slice(0, firstWait).map(timeoutSetBy)),
    hasLateTimeout: isSet.slice(firstWait, mayWait.lastIndexOf(true)).includes(true),
    doubts: statements.flatMap((statement) => doubtsIn(written, statement)),
  };
  if (analyses.size >= ANALYSES_MAX) analyses.clear();
  analyses.set(written, analysis);
  return analysis;
}

const QUERY = /^(select|insert|update|delete|merge|with)$/;

function fitsInTransaction(words: readonly string[]): boolean {
  return QUERY.test(words[0]!) || (words[0] === "create" && /^(table|schema|type|extension)$/.test(words[1] ?? ""));
}

/** Keywords and common functions that write nothing. One that is missing only makes its query slower. */
const READS_ONLY = new Set(
  `select from join lateral using on where having and or not in any all exists as by over filter union values case when
  then else array cast coalesce nullif count sum min max avg now lower upper`.split(/\s+/),
);

/** A call of any other function counts, wherever it is. A quoted name is an empty word. */
function mayWrite(words: readonly string[]): boolean {
  const isCall = (word: string, i: number) => words[i + 1] === "(" && /^(\w|$)/.test(word) && !READS_ONLY.has(word);
  return words.some((word, i) => /^(insert|update|delete|merge|create)$/.test(word) || isCall(word, i));
}

function doubtsIn(sql: string, { tokens, start, end }: Statement): readonly Doubt[] {
  if (!QUERY.test(keywordOf(tokens[0]))) return [];
  const numbers = tokens.map(({ value }, i) => (keywordOf(tokens[i - 1]) === "$" ? Number(value) || 0 : 0));
  const parameter = numbers.reduce((max, number) => Math.max(max, number), 0);
  return tokens
    .filter(({ kind, value }) => kind === "string" && PRESENT.test(value))
    .map((token) => {
      const replaced = `${sql.slice(start, token.start)} $${parameter + 1} ${sql.slice(token.end, end)}`;
      return { sql: replaced, parameter, value: token.value };
    });
}
