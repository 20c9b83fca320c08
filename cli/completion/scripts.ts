// The functions that a shell runs when Tab is pressed. They pass the line to `skein __complete`. It prints one candidate a
// line, with its summary after a tab. It prints `:files` where a file name is expected.

const BASH = `# Completion of skein for bash:  source <(skein completion bash)
_skein() {
  local line=\${COMP_LINE:0:COMP_POINT} words typed prefix word
  read -ra words <<<"$line"
  [[ $line == *[[:space:]] ]] && words+=("")
  typed=\${words[-1]}
  # Bash splits words at ':' and '=', so it wants only what follows them.
  prefix=\${typed%"\${typed##*[:=]}"}
  COMPREPLY=()
  while IFS= read -r word; do
    if [[ $word == :files ]]; then
      compopt -o default
    else
      word=\${word%%$'\\t'*}
      [[ $word == "$typed"* ]] && COMPREPLY+=("\${word#"$prefix"}")
    fi
  done < <(skein __complete "\${words[@]:1}" 2>/dev/null)
}
complete -F _skein skein
`;

const ZSH = `#compdef skein
# Completion of skein for zsh:  source <(skein completion zsh)
_skein() {
  local line files=0
  local -a found
  for line in "\${(@f)$(skein __complete "\${(@)words[2,CURRENT]}" 2>/dev/null)}"; do
    if [[ $line == :files ]]; then
      files=1
    elif [[ -n $line ]]; then
      found+=("\${\${line%%$'\\t'*}//:/\\\\:}:\${line#*$'\\t'}")
    fi
  done
  (( \${#found} )) && _describe skein found
  (( files )) && _files
  return 0
}
if [[ \${funcstack[1]} == _skein ]]; then
  _skein "$@"
else
  compdef _skein skein
fi
`;

export const SCRIPTS: Readonly<Record<string, string>> = { bash: BASH, zsh: ZSH };
