// Makes socket calls on request: see ../../sockets.e2e.test.ts.
package main

import (
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"os"
	"strconv"
	"strings"
	"sync"
	"syscall"
	"time"
)

var chunk = []byte(strings.Repeat("y", 1<<20))

func call(conn *net.TCPConn, name string) (text string, err error) {
	soon := func() { conn.SetDeadline(time.Now().Add(400 * time.Millisecond)) }
	switch soon(); name {
	case "write":
		_, err = conn.Write([]byte("x"))
	case "fill":
		for n := 0; err == nil || n > 0 && os.IsTimeout(err); soon() {
			n, err = conn.Write(chunk)
		}
	case "read":
		total := 0
		for n, buffer := 0, make([]byte, 1<<16); err == nil; soon() {
			n, err = conn.Read(buffer)
			total += n
		}
		text = strconv.Itoa(min(total, 99)) + " "
	case "end":
		err = conn.CloseWrite()
	case "reset":
		conn.SetLinger(0)
		fallthrough
	case "close":
		err = conn.Close()
	}
	return text, err
}

func describe(text string, err error) string {
	for cause, name := range map[error]string{
		nil: "ok", net.ErrClosed: "closed", os.ErrDeadlineExceeded: "blocks",
		syscall.EPIPE: "EPIPE", syscall.ECONNRESET: "ECONNRESET", syscall.ENOTCONN: "ENOTCONN",
	} {
		if errors.Is(err, cause) {
			return text + name
		}
	}
	return text + err.Error()
}

func main() {
	control, _ := net.Listen("tcp", "127.0.0.1:0")
	listener, _ := net.Listen("tcp", "127.0.0.1:0")
	fmt.Println(control.Addr().(*net.TCPAddr).Port, listener.Addr().(*net.TCPAddr).Port)
	var conns []*net.TCPConn
	var results [][]string
	add := func(conn net.Conn, err error) bool {
		if err == nil {
			conns, results = append(conns, conn.(*net.TCPConn)), append(results, nil)
		}
		return err == nil
	}
	go func() {
		for add(listener.Accept()) {
		}
	}()
	http.Serve(control, http.HandlerFunc(func(response http.ResponseWriter, request *http.Request) {
		body, _ := io.ReadAll(request.Body)
		words := strings.Fields(string(body))
		switch request.URL.Path {
		case "/dial":
			listener.Close()
			for _, port := range words {
				add(net.Dial("tcp", "127.0.0.1:"+port))
			}
		case "/exit":
			time.AfterFunc(10*time.Millisecond, func() { os.Exit(0) })
		case "/calls":
			var calls sync.WaitGroup
			for i, name := range words {
				if name != "-" {
					calls.Go(func() { results[i] = append(results[i], describe(call(conns[i], name))) })
				}
			}
			calls.Wait()
		}
		for _, list := range results {
			fmt.Fprintln(response, strings.Join(list, ", "))
		}
	}))
}
