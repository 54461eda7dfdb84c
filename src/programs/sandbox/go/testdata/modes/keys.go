package main

import (
	"crypto/rand"
	"crypto/rsa"
	"fmt"
	"math/big"
)

// A countingReader counts the draws of candidates for the factors of a key.
type countingReader struct{ draws int }

func (r *countingReader) Read(to []byte) (int, error) {
	if len(to) == 128 {
		r.draws++
	}
	return rand.Read(to)
}

func init() {
	modes["rsa"] = func() {
		var random countingReader
		key := must(rsa.GenerateKey(&random, 2048))
		check(key.Validate())
		other := make([]byte, 128)
		must(rand.Read(other))
		fmt.Println(random.draws, new(big.Int).SetBytes(other).ProbablyPrime(0))
		fmt.Println(key.N)
	}
}
