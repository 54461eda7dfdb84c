// The simulation of verify-search.mjs. It is loaded as a user's file is, so that it can import "seatrial".
import process from "node:process";
import { twoPhaseCommit } from "../test/fixtures/protocols/two-phase-commit.mjs";
import { paxos } from "./verify-paxos.mjs";

(process.env["PROTOCOL"] === "paxos" ? paxos : twoPhaseCommit)(Number(process.env["PARTICIPANTS"]));
