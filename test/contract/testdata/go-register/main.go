// A register that keeps its value in a file.
package main

import (
	"io"
	"net/http"
	"os"
	"sync"
	"time"
)

const flushDelay = 5 * time.Millisecond

func check(err error) {
	if err != nil {
		panic(err)
	}
}

func must[T any](value T, err error) T {
	check(err)
	return value
}

func save(folder *os.File, value []byte) {
	draft := must(os.Create("draft"))
	must(draft.Write(value))
	time.Sleep(flushDelay)
	check(draft.Sync())
	check(draft.Close())
	check(os.Rename("draft", "value"))
	check(folder.Sync())
}

func main() {
	folder := must(os.Open("."))
	// The last process may have died before its rename was durable.
	check(folder.Sync())
	var lock sync.Mutex
	http.HandleFunc("/", func(response http.ResponseWriter, request *http.Request) {
		body, err := io.ReadAll(request.Body)
		if err != nil {
			http.Error(response, err.Error(), http.StatusBadRequest)
			return
		}
		lock.Lock()
		defer lock.Unlock()
		if request.Method == http.MethodPut {
			save(folder, body)
		} else if value, err := os.ReadFile("value"); os.IsNotExist(err) {
			http.NotFound(response, request)
		} else {
			response.Write(must(value, err))
		}
	})
	check(http.ListenAndServe(":8080", nil))
}
