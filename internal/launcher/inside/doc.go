// Package inside is the first process of the launcher's container. It starts as root, checks and
// prepares the container, and runs the command as the user. It also reaps orphans.
package inside
