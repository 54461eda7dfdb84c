// Stores a counter in several ways. The arguments choose the way, and whether it has its bug. counter.ts does the same.
package main

import (
	"bytes"
	"fmt"
	"os"
	"strconv"
	"syscall"
	"time"
)

const file, page, wrong = "/data/counter", 4096, -1

var mode, hasBug = os.Args[1], os.Args[2] == "bug"

func must(err error) {
	if err != nil {
		fmt.Println(err)
		os.Exit(1)
	}
}

func read(path string) []byte {
	data, err := os.ReadFile(path)
	if !os.IsNotExist(err) && !(mode == "read" && hasBug) {
		must(err)
	}
	return data
}

func byteAt(data []byte, at int) int {
	if at >= len(data) {
		return 0
	}
	return int(data[at])
}

func sync(path string) error {
	f, err := os.Open(path)
	must(err)
	defer f.Close()
	return f.Sync()
}

func put(path string, at int, data []byte, flags int) {
	f, err := os.OpenFile(path, os.O_CREATE|os.O_RDWR|flags, 0o600)
	must(err)
	defer f.Close()
	if mode == "short" && hasBug {
		_, err = syscall.Pwrite(int(f.Fd()), data, int64(at))
	} else {
		_, err = f.WriteAt(data, int64(at))
	}
	if mode != "write" || !hasBug {
		must(err)
	}
}

func replace(data []byte, isInPlace bool) {
	if isInPlace {
		must(os.WriteFile(file, data, 0o600))
		return
	}
	must(os.WriteFile("/data/next", data, 0o600))
	must(os.Rename("/data/next", file))
}

func syncUnlessBug(path string) {
	if !hasBug {
		must(sync(path))
	}
}

var pagesOf = map[string]string{"pages": file, "files": "/data/pages"}

func load() int {
	data := read(file)
	n := byteAt(data, 0)
	switch mode {
	case "recovery":
		if n > 0 {
			replace(data, hasBug)
		}
	case "torn":
		if bytes.Count(data, []byte{byte(n)}) != len(data) {
			return wrong
		}
	case "pages", "files":
		if byteAt(read(pagesOf[mode]), n*page) != n {
			return wrong
		}
	case "names":
		entries, _ := os.ReadDir("/data")
		for _, entry := range entries {
			number, _ := strconv.Atoi(entry.Name())
			n = max(n, number)
		}
	case "write":
		return len(data)
	case "short":
		return len(data) / 5000
	case "retry":
		for byteAt(data, (n+1)*page) > 0 {
			n++
		}
	case "bytes", "length":
		isAccepted := hasBug && len(data) == map[string]int{"bytes": 2, "length": 0}[mode]
		if data != nil && n+byteAt(data, 1) != 255 && !isAccepted {
			panic("the file is damaged")
		}
	}
	return n
}

func save(n int) {
	data := []byte{byte(n)}
	switch mode {
	case "replace", "recovery", "read":
		replace(data, mode == "replace" && hasBug)
	case "unsynced":
		put(file, 0, data, map[bool]int{false: os.O_SYNC}[hasBug])
	case "torn":
		put(file, 0, bytes.Repeat(data, map[bool]int{true: 2048, false: 512}[hasBug]), os.O_SYNC)
	case "pages", "files":
		put(pagesOf[mode], n*page, data, 0)
		syncUnlessBug(pagesOf[mode])
		put(file, 0, data, 0)
		must(sync(file))
	case "rename":
		put("/data/next", 0, data, os.O_SYNC)
		must(os.Rename("/data/next", file))
		syncUnlessBug("/data")
	case "names":
		put(fmt.Sprint("/data/", n), 0, data, os.O_SYNC)
		syncUnlessBug("/data")
	case "cache":
		if load() != n {
			put(file, 0, data, 0)
		} else if hasBug {
			return
		}
		time.Sleep(200 * time.Millisecond)
		must(sync(file))
	case "write":
		put(file, n-1, data, 0)
	case "short":
		put(file, (n-1)*5000, make([]byte, 5000), 0)
	case "retry":
		put(file, n*page, data, 0)
		for sync(file) != nil {
			time.Sleep(100 * time.Millisecond)
			if !hasBug {
				put(file, n*page, data, 0)
			}
		}
	case "bytes", "length":
		replace(append(data, byte(255-n)), false)
	}
}

func main() {
	const state = "seatrial:state {\"state\": {\"found\": %d, \"stored\": %d}}\n"
	found := load()
	fmt.Printf(state, found, 0)
	for n := max(1, found); n <= 12; n++ {
		save(n)
		found = n
		// These modes have a bug that shows without a restart.
		if mode == "write" || mode == "short" || mode == "read" {
			found = load()
		}
		fmt.Printf(state, found, n)
		time.Sleep(300 * time.Millisecond)
	}
	for {
		time.Sleep(time.Second)
	}
}
