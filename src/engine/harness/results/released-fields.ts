/** Converts between a result's counts of obligations and the released fields that each hold one kind of them. */
import * as Schema from "effect/Schema";
import {
  countOf,
  countsBySubject,
  countsOf,
  type ObligationCounts,
  unmetCounts,
  unmetSubjects,
} from "../../checkers/obligations.ts";
import { optional } from "../../simulator/schema.ts";

const Texts = Schema.Array(Schema.String);

export const RELEASED_FIELDS = {
  leftOut: optional(Texts, "The parts that the options have left out, such as `the corpus`."),
  mayStayDown: optional(Schema.Boolean, "Whether the simulation says that processes may stay down for ever."),
  listedFaults: optional(Texts, "The kinds of fault that the simulation names."),
  ineffectiveFaults: optional(Texts, "Those of them that cannot be injected."),
  doubts: optional(
    Schema.Record(Schema.String, Schema.Int),
    "Signs that a property may check nothing, and how many runs have refuted each.",
  ),
};

type ReleasedFields = Schema.Struct.Type<typeof RELEASED_FIELDS>;

/** A suite or its result. Both have the same names for what they declare. */
interface Declarer extends ReleasedFields {
  readonly obligations?: ObligationCounts | undefined;
  readonly verification?: unknown;
}

/** Returns the obligations that a suite or a result declares, in either form. */
export function declaredIn(declarer: Declarer): ObligationCounts {
  const { obligations, verification, leftOut, mayStayDown, listedFaults, ineffectiveFaults, doubts } = declarer;
  return {
    ...unmetCounts("part/included", leftOut),
    ...(mayStayDown === true && countOf("fault/stay-down")),
    ...unmetCounts("fault/injected", listedFaults),
    ...(obligations === undefined &&
      unmetCounts(verification === undefined ? "fault/possible" : "fault/explorable", ineffectiveFaults)),
    ...countsOf("property/undoubted", doubts),
    ...obligations,
  };
}

export function releasedFieldsOf(counts: ObligationCounts): ReleasedFields {
  const leftOut = unmetSubjects(counts, "part/included");
  const listedFaults = Object.keys(countsBySubject(counts, "fault/injected"));
  const ineffectiveFaults = [...unmetSubjects(counts, "fault/possible"), ...unmetSubjects(counts, "fault/explorable")];
  const doubts = countsBySubject(counts, "property/undoubted");
  return {
    ...(leftOut.length > 0 && { leftOut }),
    ...("fault/stay-down" in counts && { mayStayDown: true }),
    ...(listedFaults.length > 0 && { listedFaults }),
    ...(ineffectiveFaults.length > 0 && { ineffectiveFaults }),
    ...(Object.values(doubts).includes(0) && { doubts }),
  };
}
