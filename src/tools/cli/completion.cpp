// conclave completion SHELL: a script that lets bash, zsh or fish complete commands, options and the names of
// components. The script asks the program itself, by the hidden command `complete`, so it also knows the components of
// a user's program.

#include <fmt/format.h>

#include <algorithm>
#include <filesystem>
#include <memory>

#include "simulator/process/shell_word.hpp"
#include "simulator/scenario/files/shipped.hpp"
#include "tools/cli/commands.hpp"

namespace conclave {

namespace {

constexpr std::string_view kBash = R"sh(# conclave completion bash
_{0}() {{
  local IFS=$'\n' word=${{COMP_WORDS[COMP_CWORD]}}
  local found=$("${{COMP_WORDS[0]}}" complete -- "${{COMP_WORDS[@]:1:COMP_CWORD}}" 2>/dev/null | cut -f 1)
  COMPREPLY=($(compgen -W "$found" -- "$word"))
}}
complete -o default -F _{0} {0}
)sh";

constexpr std::string_view kZsh = R"sh(#compdef {0}
# conclave completion zsh
_{0}() {{
  local line
  local -a found
  for line in "${{(@f)$("${{words[1]}}" complete -- "${{(@)words[2,CURRENT]}}" 2>/dev/null)}}"; do
    [[ -n $line ]] && found+=("${{line%%$'\t'*}}:${{line#*$'\t'}}")
  done
  if (( $#found )); then _describe {0} found; else _files; fi
}}
if [[ $funcstack[1] == _{0} ]]; then _{0} "$@"; else compdef _{0} {0}; fi
)sh";

constexpr std::string_view kFish = R"sh(# conclave completion fish
function __{0}_complete
  set -l words (commandline -opc) (commandline -ct)
  set -l found ($words[1] complete -- $words[2..] 2>/dev/null)
  if set -q found[1]
    printf '%s\n' $found
  else
    __fish_complete_path (commandline -ct)
  end
end
complete -c {0} -f -a '(__{0}_complete)'
)sh";

struct Candidate {
  std::string word;
  std::string about;
};

std::vector<Candidate> candidates_of(const DeclaredOption* option) {
  std::vector<Candidate> found;
  if (option && option->candidates)
    for (std::string& name : option->candidates()) found.push_back({std::move(name), option->about});
  return found;
}

/// The shipped files that begin with this word. There are none if the shell should complete a file of the user instead.
std::vector<Candidate> shipped_candidates(const std::string& word) {
  namespace fs = std::filesystem;
  std::vector<Candidate> found;
  std::error_code failed;
  const std::string folder = "scenarios", first = word.substr(0, word.find('/'));
  if (first.empty() || !folder.starts_with(first)) return found;
  for (const auto& own : fs::directory_iterator(".", failed))
    if (own.path().filename().string().starts_with(first)) return found;

  const fs::path root = shipped_path(folder);
  for (const auto& entry : fs::recursive_directory_iterator(root, failed)) {
    std::string name = (folder / entry.path().lexically_relative(root)).string();
    if (name.starts_with(word) && name.ends_with(".yaml")) found.push_back({std::move(name), "shipped scenario"});
  }
  std::ranges::sort(found, {}, &Candidate::word);
  return found;
}

const DeclaredOption* option_called(const DeclaredCommand& command, const std::string& name) {
  for (const DeclaredOption& option : command.options)
    if (!option.argument && std::find(option.names.begin(), option.names.end(), name) != option.names.end())
      return &option;
  return nullptr;
}

/// Returns the argument at this position; nullptr if there is none.
const DeclaredOption* argument_at(const DeclaredCommand& command, std::size_t place) {
  for (const DeclaredOption& option : command.options) {
    if (!option.argument) continue;
    if (place == 0 || option.many) return &option;
    place--;
  }
  return nullptr;
}

/// Returns the completions of the last word; none if it can be anything, such as the name of a file.
std::vector<Candidate> complete(const DeclaredCommand& program, const std::vector<std::string>& words) {
  const DeclaredCommand* command = &program;
  std::size_t arguments = 0;
  for (std::size_t i = 0; i + 1 < words.size(); i++) {
    if (words[i].starts_with('-')) {
      const DeclaredOption* option = option_called(*command, words[i]);
      if (!option || option->flag) continue;
      if (i + 2 == words.size()) return candidates_of(option);
      i++;  // This skips the option's value.
      continue;
    }

    const auto next = std::find_if(command->commands.begin(), command->commands.end(),
                                   [&](const DeclaredCommand& each) { return each.name == words[i]; });
    if (next != command->commands.end()) {
      command = &*next;
    } else {
      arguments++;
    }
  }

  std::vector<Candidate> found;
  if (!words.empty() && words.back().starts_with('-')) {
    for (const DeclaredOption& option : command->options)
      if (!option.argument) found.push_back({option.names.back(), option.about});
    return found;
  }

  for (const DeclaredCommand& each : command->commands) found.push_back({each.name, each.about});
  const DeclaredOption* argument = argument_at(*command, arguments);
  if (found.empty() && argument && argument->shipped && !words.empty()) return shipped_candidates(words.back());
  return found.empty() ? candidates_of(argument) : found;
}

}  // namespace

void add_completion(const Command& app) {
  auto shell = std::make_shared<std::string>();
  const Command completion = app.add("completion", "print a shell completion script");
  completion.option("SHELL", *shell, "shell to generate it for: bash, zsh or fish")
      .one_of({"bash", "zsh", "fish"})
      .required();
  completion.examples("source <(conclave completion bash)");
  completion.runs([shell] {
    const std::string_view script = *shell == "bash" ? kBash : *shell == "zsh" ? kZsh : kFish;
    fmt::print("{}", fmt::format(fmt::runtime(script), program_name()));
    return kExitOk;
  });

  auto words = std::make_shared<std::vector<std::string>>();
  const Command asked = app.add("complete", "print the completions of the last word");
  asked.hide();
  asked.option("WORD", *words, "words of the command line, without the program name");
  asked.runs([app, words] {
    for (const Candidate& each : complete(app.declared(), *words)) fmt::print("{}\t{}\n", each.word, each.about);
    return kExitOk;
  });
}

}  // namespace conclave
