# Run .ci/lint, which selects the build tags and limits the findings to new code.
version: "2"

run:
  allow-parallel-runners: true

linters:
  default: standard # errcheck, govet, ineffassign, staticcheck, unused
  enable:
    - durationcheck
    - errorlint
    - misspell
    - nolintlint
    - unconvert
  settings:
    misspell:
      ignore-rules: [mosquitto]
    errcheck:
      exclude-functions: # diagnostics, whose write errors have nowhere to go
        - fmt.Fprint
        - fmt.Fprintf
        - fmt.Fprintln
    errorlint:
      comparison: false # system calls return bare errnos
      errorf: false # wrapping makes an error part of the API, so it is a choice
    nolintlint:
      allow-unused: true # a directive may apply to one build only
      require-explanation: true
      require-specific: true

issues:
  max-issues-per-linter: 0
  max-same-issues: 0
