# Part of .ci/run: answers from the table in paths.txt which stages a change calls for, and which results it outdates.

# usage: stages_of_files run|outdates [STAGE]
# Reads paths, and prints each stage once, with the first path that leads to it. With a stage, it prints only that one.
stages_of_files() {
    awk -v column="$1" -v all="${2:-$(all_stages | xargs)}" '
        function regex(glob) {
            gsub(/ /, "", glob); gsub(/\./, "[.]", glob); gsub(/\*/, ".*", glob)
            gsub(/,}/, "}?", glob); gsub(/[{]/, "(", glob); gsub(/}/, ")", glob); gsub(/,/, "|", glob)
            return "^" glob "$"
        }
        function expand(names,    words, count, i, expanded) {
            count = split(names, words, " ")
            for (i = 1; i <= count; i++) expanded = expanded " " (words[i] in groups ? groups[words[i]] : words[i])
            return expanded " "
        }
        function report(names, path,    i, whole) {
            for (i = 1; i <= stage_count; i++) {
                whole = stages[i]
                sub(/:.*/, "", whole)
                if (!(i in first) && (index(names, " " stages[i] " ") || index(names, " " whole " "))) {
                    first[i] = path
                    found++
                }
            }
        }
        BEGIN { stage_count = split(all, stages, " ") }
        FILENAME == ".ci/paths.txt" {
            if (/^@/) {
                groups[$1] = expand(substr($0, index($0, "=") + 1))
            } else if (!/^#/ && split($0, cells, "|") == 3) {
                patterns[++rows] = regex(cells[1])
                names[rows] = expand(column == "run" ? cells[2] : cells[2] " " cells[3])
            }
            next
        }
        found < stage_count {
            has_row = 0
            for (row = 1; row <= rows; row++) if ($0 ~ patterns[row]) { has_row = 1; report(names[row], $0) }
            if (!has_row && column != "run") report(" " all " ", $0)
        }
        END { for (i = 1; i <= stage_count; i++) if (i in first) print stages[i], first[i] }' .ci/paths.txt -
}

# usage: changed_files COMMIT [COMMIT]   A file that has moved counts under both its names.
changed_files() { git -c core.quotePath=false diff --name-only --no-renames "$@" --; }

# Reads stages, and prints them on one line. If all parts of a stage are among them, its name stands for them.
shortened() {
    awk -F: -v all="$(all_stages | xargs)" '
        BEGIN { count = split(all, stages, " "); for (i = 1; i <= count; i++) { sub(/:.*/, "", stages[i]); parts[stages[i]]++ } }
        { if (!chosen[$1]++) order[++names] = $1; listed[$1] = listed[$1] " " $0 }
        END { for (i = 1; i <= names; i++) printf "%s", chosen[order[i]] == parts[order[i]] ? " " order[i] : listed[order[i]] }'
}

only_long() { grep "$@" -xFf <(printf '%s\n' "${LONG_STAGES[@]}"); }

# usage: suggest [COMMIT]   Without a commit, the change begins where this branch has left its upstream.
suggest() {
    local base files stages regular long outdated
    base=${1:-$(git merge-base HEAD '@{upstream}' 2>/dev/null || git merge-base HEAD origin/HEAD 2>/dev/null || echo HEAD)}
    if ! base=$(git rev-parse --quiet --verify --short=8 "$base^{commit}"); then
        echo "There is no commit \"${1:-HEAD}\". Name the one at which your change begins." >&2
        return 2
    fi
    files=$(changed_files "$base" && git -c core.quotePath=false ls-files --others --exclude-standard)
    if [[ -z $files ]]; then
        echo "No file has changed since $base. To begin at another commit, run: .ci/run suggest COMMIT"
        return
    fi
    stages=$(stages_of_files run <<<"$files" | cut -d' ' -f1)
    regular=$(only_long -v <<<"$stages" | grep . | shortened)
    long=$(only_long <<<"$stages" | shortened)
    outdated=$(stages_of_files outdates <<<"$files" | cut -d' ' -f1 | shortened)
    printf 'Files that have changed since %s: %d. Run:\n\n    .ci/run\n' "$base" "$(wc -l <<<"$files")"
    [[ -z $regular ]] || printf '    .ci/run release%s\n' "$regular"
    [[ -z $long ]] || printf '\nBefore a release, also run these long stages:\n\n    .ci/run release%s\n' "$long"
    printf '\nThe change outdates the results of:%s\n' "$outdated"
}
