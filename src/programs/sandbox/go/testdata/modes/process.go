package main

import (
	"context"
	"fmt"
	"math/rand"
	"net"
	"os"
	"os/exec"
	"os/signal"
	"sync"
	"sync/atomic"
	"syscall"
	"time"
)

func process() {
	fmt.Println(os.Args[1:], os.Getenv("GREETING"), must(os.Hostname()), must(os.Getwd()), time.Now().Year())
	os.Exit(3)
}

func random() {
	fmt.Println(seededByNumber.Int(), seededByTime.Int(), rand.Int())
}

func order() {
	var group sync.WaitGroup
	for i := range 8 {
		group.Add(1)
		go func() {
			fmt.Print(i)
			group.Done()
		}()
	}
	group.Wait()
}

func signals() {
	ctx, stop := signal.NotifyContext(context.Background(), syscall.SIGTERM)
	<-ctx.Done()
	stop()
	time.Sleep(time.Second)
	fmt.Println("shut down")
}

func sleep() {
	start := time.Now()
	time.Sleep(1500 * time.Millisecond)
	fmt.Println("slept for", time.Since(start).Round(100*time.Millisecond))
}

func crash() {
	var counts map[string]int
	counts["a"]++
}

func deadlock() { select {} }

func spin() {
	fmt.Println("spinning")
	for {
	}
}

func poll() {
	var isDone atomic.Bool
	time.AfterFunc(time.Second, func() { isDone.Store(true) })
	for !isDone.Load() {
	}
}

// The first two loops work, and must take no virtual time. The others wait without ever blocking.
func busy() {
	for range 600_000 {
		note = make([]byte, 8+time.Now().Unix()%2)
	}
	for range 200_000 {
		time.Now()
	}
	timer := time.After(time.Second)
	go func() {
		for {
			select {
			case <-timer:
				fmt.Println("the timer has fired")
			default:
			}
		}
	}()
	for start := time.Now(); time.Since(start) < 2*time.Second; {
	}
	fmt.Println("the time has passed")
	time.Sleep(time.Hour)
}

func recurse() {
	recurse()
	fmt.Println("returned")
}

func hoard() { fmt.Println(len(append(make([]byte, 3<<30), note...))) }

func udp() { fmt.Println(errorOf(net.ListenPacket("udp", ":53"))) }

func execute() { fmt.Println(exec.Command("git").Run()) }

// garbage makes the collector run, and prints what depends on the addresses and the order of a map.
func garbage() {
	kept := map[*[1 << 16]byte]int{}
	for i := range 2000 {
		block := new([1 << 16]byte)
		if block[i] != 0 {
			panic("new memory is not zero")
		}
		block[i], block[i+1] = 1, 1
		if i%100 == 0 {
			kept[block] = i
		}
	}
	for block, i := range kept {
		fmt.Printf("%d:%p ", i, block)
	}
}

func rearm() {
	var timer *time.Timer
	timer = time.AfterFunc(time.Millisecond, func() { timer.Reset(time.Nanosecond) })
	time.Sleep(time.Second)
	fmt.Println("expired")
}
