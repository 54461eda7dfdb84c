// A program for the tests of the host. Its first argument names modes, separated by commas.
// It needs only Go's library.
package main

import (
	"encoding/json"
	"fmt"
	"math/rand"
	"os"
	"strings"
	"time"
)

var modes = map[string]func(){}

// What package initializers often do.
var (
	seededByTime   = rand.New(rand.NewSource(time.Now().UnixNano()))
	seededByNumber = rand.New(rand.NewSource(42))
	output         = must(os.OpenFile("/dev/stdout", os.O_WRONLY|os.O_CREATE|os.O_APPEND, 0))
	note, _        = os.ReadFile("/data/note")
)

func init() {
	if os.Getenv("IN_INIT") != "" {
		fmt.Fprintf(output, "the note is %q\n", note)
		modes[os.Getenv("IN_INIT")]()
	}
}

func must[T any](value T, err error) T {
	check(err)
	return value
}

func check(err error) {
	if err != nil {
		panic(err)
	}
}

func errorOf[T any](_ T, err error) error { return err }

func publish(key string, value any) {
	fmt.Printf("seatrial:state %s\n", must(json.Marshal(map[string]any{key: value})))
}

func main() {
	for _, name := range strings.Split(os.Args[1], ",") {
		modes[name]()
	}
}
