package secure

import (
	"crypto/ecdsa"
	"crypto/elliptic"
	"crypto/rand"
	"crypto/tls"
	"crypto/x509"
	"crypto/x509/pkix"
	"encoding/pem"
	"math/big"
	"net"
	"os"
	"time"
)

// Quality is whether a certificate is valid, and if not, why.
type Quality uint8

const (
	// Good is a valid certificate, signed by the kit's authority.
	Good Quality = iota
	// Expired is a certificate that expired yesterday.
	Expired
	// Foreign is signed by an unknown authority.
	Foreign
)

// authority signs certificates.
type authority struct {
	certificate *x509.Certificate
	key         *ecdsa.PrivateKey
}

// life is how long a good certificate is valid, from yesterday on.
const life = 30 * 24 * time.Hour

func newAuthority() (a authority, err error) {
	template := template("clusterspec run")
	template.IsCA, template.BasicConstraintsValid, template.KeyUsage = true, true,
		x509.KeyUsageCertSign|x509.KeyUsageDigitalSignature
	if a.key, err = ecdsa.GenerateKey(elliptic.P256(), rand.Reader); err != nil {
		return a, err
	}
	der, err := x509.CreateCertificate(rand.Reader, template, template, a.key.Public(), a.key)
	if err != nil {
		return a, err
	}
	a.certificate, err = x509.ParseCertificate(der)
	return a, err
}

// template is the part that all certificates share.
func template(name string) *x509.Certificate {
	serial, _ := rand.Int(rand.Reader, new(big.Int).Lsh(big.NewInt(1), 127)) // crypto/rand never fails
	began := time.Now().Add(-24 * time.Hour)
	return &x509.Certificate{
		SerialNumber: serial, Subject: pkix.Name{Organization: []string{"clusterspec"}, CommonName: name},
		NotBefore: began, NotAfter: began.Add(life), KeyUsage: x509.KeyUsageDigitalSignature,
		IPAddresses: []net.IP{net.IPv4(127, 0, 0, 1)}, DNSNames: []string{"localhost"},
	}
}

// Issue makes a certificate for a node or a client, and writes it and its key to Dir.
func (k *Kit) Issue(name string, quality Quality) (tls.Certificate, error) {
	template, by := template(name), k.authority
	switch quality {
	case Expired:
		template.NotBefore, template.NotAfter = template.NotBefore.Add(-life), template.NotBefore
	case Foreign:
		var err error
		if by, err = newAuthority(); err != nil {
			return tls.Certificate{}, err
		}
	}
	key, err := ecdsa.GenerateKey(elliptic.P256(), rand.Reader)
	if err != nil {
		return tls.Certificate{}, err
	}
	der, err := x509.CreateCertificate(rand.Reader, template, by.certificate, key.Public(), by.key)
	if err != nil {
		return tls.Certificate{}, err
	}
	issued := tls.Certificate{Certificate: [][]byte{der}, PrivateKey: key}
	return issued, k.write(name, issued)
}

// write stores a certificate, and its key if it has one.
func (k *Kit) write(name string, c tls.Certificate) error {
	if c.PrivateKey != nil {
		secret, err := x509.MarshalPKCS8PrivateKey(c.PrivateKey)
		if err != nil {
			return err
		}
		if err := writePEM(k.KeyFile(name), "PRIVATE KEY", secret); err != nil {
			return err
		}
	}
	return writePEM(k.File(name), "CERTIFICATE", c.Certificate[0])
}

func writePEM(path, kind string, der []byte) error {
	return os.WriteFile(path, pem.EncodeToMemory(&pem.Block{Type: kind, Bytes: der}), 0o644)
}
