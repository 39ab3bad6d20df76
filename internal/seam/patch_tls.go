package seam

// tlsPatch shows the plaintext of TLS records to package protocol, which names messages in reports.
func tlsPatch() Patch {
	const read, write = "func (c *Conn) readRecordOrCCS(", "func (c *Conn) writeRecordLocked("
	return Patch{File: "crypto/tls/conn.go", Edits: []Edit{
		// Decryption overwrites the record, so its ID is taken first.
		{In: read, Find: "\tdata, typ, err := c.in.decrypt(record)\n",
			Replace: "\tdstID := c.in.dstRecordID(record)\n$0\tif err == nil {\n\t\tdstObserve(dstID, typ, data, false)\n\t}\n"},
		{In: write, Find: "\t\tif _, err := c.write(outBuf); err != nil {\n",
			Replace: "\t\tdstObserve(c.out.dstRecordID(outBuf), typ, data[:m], m < len(data))\n$0"},
	}}
}
