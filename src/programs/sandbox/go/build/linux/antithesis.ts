import type { GoPackage } from "../toolchain.ts";

/** Whether this is the package of Antithesis' SDK that writes its output, in a release before 0.5.0, which needs cgo. */
export function lacksSdkOutput({ ImportPath, GoFiles = [] }: GoPackage): boolean {
  return ImportPath === "github.com/antithesishq/antithesis-sdk-go/internal" && !GoFiles.includes("emit.go");
}

/** Replaces that package's `emit.go`. It writes one line of JSON for each event, as later releases do without cgo. */
export const SDK_OUTPUT = `package internal

import (
	"encoding/json"
	"math/rand"
	"os"
)

func Json_data(v any) error              { return json.NewEncoder(os.Stdout).Encode(v) }
func Get_random() uint64                 { return rand.Uint64() }
func Notify(uint64) bool                 { return false }
func InitCoverage(uint64, string) uint64 { return 0 }
`;
