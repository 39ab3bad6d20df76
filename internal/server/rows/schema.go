package rows

import "slices"

// A Schema describes the objects of databases, with texts such as "column users.name text".
type Schema []string

// Schema lists the objects that statements can create, other than temporary ones.
func (d *Database) Schema() (objects Schema, err error) {
	err = d.do(func(s session) error {
		rows, err := query(s, s.objects())
		objects = slices.Concat(rows...)
		return err
	})
	return objects, err
}

// Altered returns an object that only one of two schemas has, or "" if they are equal.
func (s Schema) Altered(later Schema) string {
	altered := slices.Concat(minus(later, s), minus(s, later))
	if len(altered) == 0 {
		return ""
	}
	return altered[0]
}
