package main

import (
	"crypto/ed25519"
	"crypto/rand"
	"crypto/tls"
	"crypto/x509"
	"fmt"
	"io"
	"math/big"
	"net"
	"net/http"
	"os"
	"strings"
	"time"
)

func sockets() {
	fmt.Println(must(net.LookupHost("n1")), must(net.LookupAddr("10.0.0.1")), must(net.InterfaceAddrs()))
	fmt.Println(errorOf(net.Dial("tcp", "nowhere:80")))
	fmt.Println(errorOf(net.Dial("tcp", "n1:80")))
	listener := must(net.Listen("tcp", ":80"))
	fmt.Println(errorOf(net.Listen("tcp", ":80")))
	client := must(net.Dial("tcp", "localhost:80")).(*net.TCPConn)
	server := must(listener.Accept())
	check(client.SetKeepAlive(true))
	check(server.SetReadDeadline(time.Now().Add(time.Second)))
	fmt.Println(os.IsTimeout(errorOf(server.Read(make([]byte, 1)))))
	check(server.SetReadDeadline(time.Time{}))
	must(client.Write([]byte("half closed")))
	check(client.CloseWrite())
	fmt.Println(string(must(io.ReadAll(server))), server.RemoteAddr().String() == client.LocalAddr().String())
}

// server appends the bodies of requests to a file, and asks its first peer over TLS.
func server() {
	log := must(os.OpenFile("/data/log", os.O_RDWR|os.O_CREATE|os.O_APPEND, 0o600))
	http.HandleFunc("POST /", func(w http.ResponseWriter, r *http.Request) {
		must(log.Write(must(io.ReadAll(r.Body))))
		if os.Getenv("BUG") == "" {
			check(log.Sync())
		}
		http.SetCookie(w, &http.Cookie{Name: "type", Value: r.Header.Get("Content-Type")})
	})
	http.HandleFunc("GET /", func(w http.ResponseWriter, r *http.Request) {
		must(w.Write(must(os.ReadFile("/data/log"))))
		w.(http.Flusher).Flush()
	})
	public, private, _ := ed25519.GenerateKey(rand.Reader)
	template := &x509.Certificate{SerialNumber: big.NewInt(1)}
	der := must(x509.CreateCertificate(rand.Reader, template, template, public, private))
	config := &tls.Config{
		Certificates:       []tls.Certificate{{Certificate: [][]byte{der}, PrivateKey: private}},
		CurvePreferences:   []tls.CurveID{tls.X25519},
		InsecureSkipVerify: true,
	}
	go (&http.Server{TLSConfig: config.Clone()}).ServeTLS(must(net.Listen("tcp", ":443")), "", "")
	client := http.Client{Timeout: 2 * time.Second, Transport: &http.Transport{TLSClientConfig: config, ForceAttemptHTTP2: true}}
	for ; ; time.Sleep(time.Second) {
		if response, err := client.Get("https://" + strings.Split(os.Getenv("PEERS"), ",")[0]); err == nil {
			publish("peer", fmt.Sprint(response.Proto, " ", len(response.TLS.PeerCertificates)))
			response.Body.Close()
		}
	}
}

func get() {
	response := must(http.Get(os.Args[2]))
	// Old releases of client-go verify the name themselves before an exec.
	host := response.Request.URL.Host
	isVerified := must(tls.Dial("tcp", host+":443", nil)).VerifyHostname(host) == nil
	fmt.Println(string(must(io.ReadAll(response.Body))), response.TLS.HandshakeComplete && isVerified)
}
