//go:build dst

package cometbft

import (
	"crypto/ed25519"
	"crypto/sha256"
	"encoding/json"
	"fmt"
	"path"
	"strings"

	"github.com/dstkit/dst/cluster"
)

const home = "/var/lib/cometbft"

type object map[string]any

// An identity is a key pair in CometBFT's JSON encoding.
type identity struct {
	Address string `json:"address"`
	Public  object `json:"pub_key"`
	Private object `json:"priv_key"`
}

func identityOf(n *cluster.Node, purpose string) identity {
	seed := sha256.Sum256([]byte(purpose + n.Name()))
	private := ed25519.NewKeyFromSeed(seed[:])
	public := private.Public().(ed25519.PublicKey)
	hash := sha256.Sum256(public)
	return identity{
		Address: fmt.Sprintf("%x", hash[:20]),
		Public:  object{"type": "tendermint/PubKeyEd25519", "value": public},
		Private: object{"type": "tendermint/PrivKeyEd25519", "value": private},
	}
}

// prepare gives a validator the files and peers that "cometbft testnet" would.
func prepare(n *cluster.Node) {
	var validators []object
	var peers []string
	for _, peer := range n.Peers {
		validators = append(validators, object{"pub_key": identityOf(peer, "validator").Public, "power": "1"})
		if peer != n {
			peers = append(peers, fmt.Sprintf("%s@%s:26656", identityOf(peer, "node").Address, peer.Addr()))
		}
	}
	n.Env("CMT_P2P_PERSISTENT_PEERS=" + strings.Join(peers, ","))
	write(n, "config/genesis.json", object{"chain_id": "test", "genesis_time": "2025-12-31T23:59:00Z", "validators": validators})
	write(n, "config/node_key.json", identityOf(n, "node"))
	write(n, "config/priv_validator_key.json", identityOf(n, "validator"))
	write(n, "data/priv_validator_state.json", object{"height": "0"})
}

func write(n *cluster.Node, name string, value any) {
	data, err := json.Marshal(value)
	if err != nil {
		panic(err)
	}
	if err := n.Disk().WriteFile(path.Join(home, name), data); err != nil {
		panic(err)
	}
}
