package server

import (
	"crypto/aes"
	"crypto/cipher"
	"crypto/pbkdf2"
	"crypto/sha1"
	"crypto/sha256"
	"crypto/sha512"
	"crypto/x509"
	"crypto/x509/pkix"
	"encoding/asn1"
	"encoding/pem"
	"errors"
	"fmt"
	"hash"
)

// openKey decrypts a private key, if it is encrypted.
func openKey(text []byte, password string) ([]byte, error) {
	for rest := text; ; {
		var block *pem.Block
		if block, rest = pem.Decode(rest); block == nil {
			return text, nil // tls.X509KeyPair reports any errors
		}
		//lint:ignore SA1019 old keys are kept in this form
		old := x509.IsEncryptedPEMBlock(block)
		if !old && block.Type != "ENCRYPTED PRIVATE KEY" {
			continue
		}
		if password == "" {
			return nil, errors.New("it needs a password, and none is configured")
		}
		if old {
			//lint:ignore SA1019 likewise
			key, err := x509.DecryptPEMBlock(block, []byte(password))
			return pem.EncodeToMemory(&pem.Block{Type: block.Type, Bytes: key}), err
		}
		key, err := decryptKey(block.Bytes, password)
		return pem.EncodeToMemory(&pem.Block{Type: "PRIVATE KEY", Bytes: key}), err
	}
}

// encryptedKey is EncryptedPrivateKeyInfo of RFC 5958, with the parameters of PBES2 (RFC 8018).
type encryptedKey struct {
	Algorithm struct {
		ID         asn1.ObjectIdentifier
		Parameters struct {
			Derivation struct {
				ID         asn1.ObjectIdentifier
				Parameters struct {
					Salt       []byte
					Iterations int
					KeyBytes   int                      `asn1:"optional"`
					Hash       pkix.AlgorithmIdentifier `asn1:"optional"`
				}
			}
			Encryption struct {
				ID     asn1.ObjectIdentifier
				Vector []byte
			}
		}
	}
	Data []byte
}

const (
	pbes2    = "1.2.840.113549.1.5.13"
	pbkdf2ID = "1.2.840.113549.1.5.12"
)

var (
	// derivationHashes are the hashes for PBKDF2, by the OID of their HMAC.
	derivationHashes = map[string]func() hash.Hash{
		"": sha1.New, "1.2.840.113549.2.7": sha1.New,
		"1.2.840.113549.2.9": sha256.New, "1.2.840.113549.2.11": sha512.New,
	}
	// keyCiphers are the key lengths of AES-CBC in bytes, by OID.
	keyCiphers = map[string]int{"2.16.840.1.101.3.4.1.2": 16, "2.16.840.1.101.3.4.1.22": 24,
		"2.16.840.1.101.3.4.1.42": 32}
)

// iterationsMax limits the time for a malicious file.
const iterationsMax = 10_000_000

func decryptKey(der []byte, password string) ([]byte, error) {
	var k encryptedKey
	if _, err := asn1.Unmarshal(der, &k); err != nil || k.Algorithm.ID.String() != pbes2 ||
		k.Algorithm.Parameters.Derivation.ID.String() != pbkdf2ID {
		return nil, errors.New(
			"its encryption is not supported: convert it with openssl pkcs8 -topk8 -v2 aes-256-cbc")
	}
	derivation, encryption := k.Algorithm.Parameters.Derivation.Parameters, k.Algorithm.Parameters.Encryption
	newHash, keyBytes := derivationHashes[derivation.Hash.Algorithm.String()], keyCiphers[encryption.ID.String()]
	if newHash == nil || keyBytes == 0 || derivation.Iterations > iterationsMax {
		return nil, fmt.Errorf(
			"its cipher %s is not supported: convert it with openssl pkcs8 -topk8 -v2 aes-256-cbc", encryption.ID)
	}
	secret, err := pbkdf2.Key(newHash, password, derivation.Salt, derivation.Iterations, keyBytes)
	if err != nil {
		return nil, err
	}
	block, err := aes.NewCipher(secret)
	if err != nil {
		return nil, err
	}
	wrong := errors.New("the password is wrong")
	if len(encryption.Vector) != aes.BlockSize || len(k.Data) == 0 || len(k.Data)%aes.BlockSize != 0 {
		return nil, wrong
	}
	key := make([]byte, len(k.Data))
	cipher.NewCBCDecrypter(block, encryption.Vector).CryptBlocks(key, k.Data)
	padding := int(key[len(key)-1])
	if padding == 0 || padding > aes.BlockSize {
		return nil, wrong
	}
	key = key[:len(key)-padding]
	if _, err := x509.ParsePKCS8PrivateKey(key); err != nil {
		return nil, wrong
	}
	return key, nil
}
