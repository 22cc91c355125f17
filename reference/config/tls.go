package config

// The options for TLS. reference/server/security.go loads keys and certificates.

// secure has the options that apply if TLS is used anywhere.
var secure = []Param{
	{Name: "tls-port", Kind: Int, Default: "0", Max: 65535,
		Settable: true, Doc: "TCP port for clients with TLS; 0: none"},
	{Name: "tls-cluster", Kind: Bool, Default: "no",
		Settable: true, Doc: "use TLS on the cluster bus and for MIGRATE"},
	{Name: "tls-replication", Kind: Bool, Default: "no", Settable: true, Doc: "use TLS for the connection to the " +
		"primary"},
	{Name: "cluster-announce-tls-port", Kind: Int, Default: "0", Max: 65535,
		Settable: true, Doc: "announced TLS port; 0: tls-port"},
	{Name: "tls-auth-clients", Kind: Enum, Default: "yes", Choices: []string{"yes", "no", "optional"}, Settable: true,
		Doc: "whether clients need a certificate from a trusted authority; optional: if they have one, it must be " +
			"valid"},
	{Name: "tls-cert-file", Kind: String,
		Settable: true, Doc: "certificate of the node with its intermediate certificates, PEM"},
	{Name: "tls-key-file", Kind: String, Settable: true, Doc: "its private key, PEM"},
	{Name: "tls-key-file-pass", Kind: String, Settable: true, Doc: "password of the private key, if any"},
	{Name: "tls-client-cert-file", Kind: String,
		Settable: true, Doc: "certificate for connections to other nodes; empty: tls-cert-file"},
	{Name: "tls-client-key-file", Kind: String, Settable: true, Doc: "its private key, PEM"},
	{Name: "tls-client-key-file-pass", Kind: String, Settable: true, Doc: "password of the private key, if any"},
	{Name: "tls-ca-cert-file", Kind: String,
		Settable: true, Doc: "certificates of trusted authorities, PEM"},
	{Name: "tls-ca-cert-dir", Kind: String, Settable: true, Doc: "folder with such files"},
	{Name: "tls-protocols", Kind: String,
		Settable: true, Doc: "enabled versions: some of TLSv1, TLSv1.1, TLSv1.2, TLSv1.3; empty: the last two"},
	{Name: "tls-ciphers", Kind: String,
		Settable: true, Doc: "ciphers for TLS 1.2 and older, as an OpenSSL list; empty: all secure ones"},
	{Name: "tls-session-caching", Kind: Bool, Default: "yes",
		Settable: true, Doc: "allow clients to resume sessions, which is faster"},

	noEffect(String, "tls-ciphersuites", "", "TLS 1.3 has good ciphers only"),
	noEffect(Bool, "tls-prefer-server-ciphers", "no", "the best cipher that both sides have is taken"),
	noEffect(String, "tls-dh-params-file", "", "keys are agreed on by elliptic curves"),
	noEffectInt(0, 1<<31-1, "tls-session-cache-size", "20480", whyNoSessionCache),
	noEffectInt(0, 1<<31-1, "tls-session-cache-timeout", "300", whyNoSessionCache),
}

// whyNoSessionCache is why there is no session cache.
const whyNoSessionCache = "sessions are kept by the clients"
