#include "tools/cli/new/variant_names.hpp"

#include <algorithm>
#include <cctype>
#include <set>
#include <sstream>
#include <utility>

#include "core/record.hpp"

namespace conclave {

namespace {

constexpr std::string_view kRegistrationCall = "Catalog::add<";

bool is_identifier_letter(char letter) {
  return letter == '_' || std::isalnum(static_cast<unsigned char>(letter)) != 0;
}

/// The comment, literal, word or other character with which the text begins. Requires that it is not empty.
std::string_view first_source_token(std::string_view text) {
  if (text.starts_with("//")) return text.substr(0, text.find('\n'));

  std::size_t end = 1;
  if (text.front() == '"' || text.front() == '\'') {
    while (end < text.size() && text[end] != text.front()) end += text[end] == '\\' ? 2U : 1U;
    return text.substr(0, end + 1);
  }
  if (is_identifier_letter(text.front()))  // a number can have apostrophes
    while (end < text.size() && (is_identifier_letter(text[end]) || text[end] == '\'')) end++;
  return text.substr(0, end);
}

/// Returns the tokens of the text, without comments and white space.
std::vector<std::string> source_tokens(std::string_view text) {
  std::vector<std::string> tokens;
  while (!text.empty()) {
    const std::string_view token = first_source_token(text);
    if (token != " " && token != "\n" && !token.starts_with("//")) tokens.emplace_back(token);
    text.remove_prefix(token.size());
  }
  return tokens;
}

/// The declarations at namespace scope, outside unnamed namespaces, each up to the line in which its parameters end.
std::vector<std::string> linked_declarations(const std::string& source) {
  std::vector<std::string> declarations;
  std::istringstream lines(source);
  bool is_local = false, continues = false;
  for (std::string line; std::getline(lines, line);) {
    if (line == "namespace {" || line == "}  // namespace") is_local = line == "namespace {";
    if (line.starts_with("[[")) line.erase(0, line.find_first_not_of("] ", line.find("]]")));  // an attribute
    if (is_local || line.empty() || !(continues || is_identifier_letter(line.front()))) continue;

    std::string& declaration = continues ? declarations.back() : declarations.emplace_back();
    declaration += line + '\n';
    continues = std::ranges::count(declaration, '(') > std::ranges::count(declaration, ')');
  }
  return declarations;
}

bool is_record_kind(std::string_view literal) {
  return find_record_type(literal.substr(1, literal.size() - 2)) != nullptr;
}

/// The texts in each `KEY = "text"`.
std::vector<std::string> assigned_literals(std::string_view source, std::string_view key) {
  std::vector<std::string> texts;
  const std::vector<std::string> tokens = source_tokens(source);
  for (std::size_t i = 2; i < tokens.size(); i++)
    if (tokens[i - 2] == key && tokens[i - 1] == "=" && tokens[i].starts_with('"'))
      texts.push_back(tokens[i].substr(1, tokens[i].size() - 2));
  return texts;
}

/// Returns the types that the source defines at namespace scope. Forward declarations and specialisations are left out,
/// because they name types of other folders.
std::vector<std::string> linked_types(const std::string& source) {
  std::vector<std::string> types;
  for (const std::string& declaration : linked_declarations(source)) {
    const std::vector<std::string> words = source_tokens(declaration);
    if (words.size() < 3 || (words[0] != "struct" && words[0] != "class" && words[0] != "enum" && words[0] != "using"))
      continue;

    const std::size_t at = words[1] == "class" ? 2 : 1;
    if (at + 1 == words.size() || (at + 2 < words.size() && words[at + 1] + words[at + 2] == "::")) continue;
    if (const std::string& next = words[at + 1]; next == "{" || next == ":" || next == "=" || next == "final")
      types.push_back(words[at]);
  }
  return types;
}

bool defines_class(std::string_view source, const std::string& type) {
  return source.find("class " + type + ' ') != source.npos || source.find("struct " + type + ' ') != source.npos;
}

/// The name of the declared function, or the outermost class if it is a member; empty if no function is declared.
std::string function_or_its_class(const std::vector<std::string>& words) {
  const auto parameters = std::ranges::find_if(words, [](const auto& word) { return word == "(" || word == "="; });
  if (parameters == words.end() || *parameters != "(" || parameters - words.begin() < 2) return {};
  auto name = parameters - (parameters[-2] == "~" ? 2 : 1);
  while (name - words.begin() >= 3 && name[-1] == ":")
    name -= name[-3] == ">" ? 4 : 3;  // as in `ParamType<Class>::read`
  return *name;
}

/// Whether a literal after this text names a family, a default group or a choice of an option. Such a name stays even
/// if a component has it too.
bool is_namesake_of_component(std::string_view before, std::string_view literal) {
  const std::string enumerator = "::" + std::string(literal.substr(1, literal.size() - 2)) + ", ";
  return before.ends_with(".family = ") || before.ends_with("{{") || before.ends_with(".text == ") ||
         before.ends_with(enumerator);
}

}  // namespace

bool defines_its_component(std::string_view source) {
  const std::string type(first_source_token(source.substr(source.find(kRegistrationCall) + kRegistrationCall.size())));
  return defines_class(source, type);
}

bool implements_header(const std::string& source, const std::string& header) {
  const std::vector<std::string> types = linked_types(header);
  std::set<std::string> declared(types.begin(), types.end());
  for (const std::string& declaration : linked_declarations(header))
    if (const std::vector<std::string> words = source_tokens(declaration); words.back() == ";")
      declared.insert(function_or_its_class(words));
  declared.erase("");

  return std::ranges::any_of(linked_declarations(source), [&declared](const std::string& definition) {
    return declared.contains(function_or_its_class(source_tokens(definition)));
  });
}

std::string as_type_name(std::string_view name) {
  std::string out;
  bool first = true;
  for (const char c : name) {
    if (c != '_') out += first && c >= 'a' ? static_cast<char>(c - 'a' + 'A') : c;
    first = c == '_';
  }
  return out;
}

VariantNames::VariantNames(const std::vector<std::string>& sources, std::string original, std::string name)
    : original_(std::move(original)), name_(std::move(name)) {
  for (const std::string& source : sources) {
    if (const std::size_t registration = source.find(kRegistrationCall); registration != std::string::npos)
      for (const std::string& component : assigned_literals(source.substr(registration), "name"))
        components_[component] = renamed_word(component, name_, "_");
    for (const std::string& type : linked_types(source)) tokens_[type] = renamed_word(type, as_type_name(name_), "");
  }

  if (components_.size() == 1) components_.begin()->second = name_;
  for (const auto& [before, after] : components_) tokens_['"' + before + '"'] = '"' + after + '"';

  for (const std::string& source : sources)
    for (const std::string& declaration : linked_declarations(source))
      collect_function_or_constant(source_tokens(declaration));
}

/// A function that takes a renamed type is a new overload. It keeps its name, by which generic code may call it.
void VariantNames::collect_function_or_constant(const std::vector<std::string>& words) {
  const auto end = std::ranges::find_if(
      words, [](const auto& word) { return word == "(" || word == "=" || word == "{" || word == "["; });
  if (end == words.end() || end - words.begin() < 2 || end[-2] == ":" || end[-2] == "~") return;

  const std::string& declared = end[-1];
  const auto is_renamed_type = [this](const std::string& word) {
    return std::isupper(static_cast<unsigned char>(word.front())) != 0 && tokens_.contains(word);
  };
  if (*end != "(") {
    if (declared.starts_with('k')) tokens_[declared] = 'k' + renamed_word(declared.substr(1), as_type_name(name_), "");
  } else if (is_identifier_letter(declared.front()) &&
             std::none_of(end, std::find(end, words.end(), "{"), is_renamed_type)) {
    tokens_[declared] = renamed_word(declared, name_, "_");
  }
}

/// The prefix replaces the original's name at the start of the word, or else precedes the word.
std::string VariantNames::renamed_word(const std::string& word, const std::string& prefix,
                                       std::string_view separator) const {
  const std::string former = separator.empty() ? as_type_name(original_) : original_;
  const auto same_letter = [](unsigned char a, unsigned char b) { return std::tolower(a) == std::tolower(b); };
  const bool splits_word = word.size() > former.size() && std::islower(static_cast<unsigned char>(word[former.size()]));
  if (!splits_word && std::ranges::equal(word.substr(0, former.size()), former, same_letter))
    return prefix + word.substr(former.size());
  return prefix + std::string(separator) + word;
}

/// The options of an embedded component are in a section with its name, as in "backoff, COMPONENT.timeout".
std::string VariantNames::renamed_option_paths(std::string literal) const {
  if (literal.ends_with(".hpp\"")) return literal;
  for (const auto& [before, after] : components_)
    for (std::size_t at = literal.rfind(before + '.'); at != literal.npos; at = literal.rfind(before + '.', at - 1))
      if (!is_identifier_letter(literal[at - 1]) && literal[at - 1] != '/' &&
          is_identifier_letter(literal[at + before.size() + 1]))
        literal.replace(at, before.size(), after);
  return literal;
}

std::string VariantNames::renamed(std::string_view source) const {
  std::string text;
  bool names_kind = false;
  while (!source.empty()) {
    const std::string_view token = first_source_token(source);
    source.remove_prefix(token.size());
    // Outside the definition of `kName`, the same text can name a phase or a field, which must stay.
    names_kind = (names_kind && token != ";") || (token == "kName" && source.starts_with(" ="));
    // A table can hold the names of kinds too, which then begin with the name of their protocol.
    if (token.starts_with('"') && (names_kind || (token.starts_with('"' + original_ + '_') && is_record_kind(token)))) {
      text += '"' + renamed_word(std::string(token.substr(1)), name_, "_");
    } else if (token.starts_with('"') && (!tokens_.contains(token) || is_namesake_of_component(text, token))) {
      text += renamed_option_paths(std::string(token));
    } else {
      const auto found = text.ends_with("std::") ? tokens_.end() : tokens_.find(token);
      text += found == tokens_.end() ? token : std::string_view(found->second);
    }
  }
  return text;
}

std::string VariantNames::without_library_members(const std::string& source) const {
  std::string text = source;
  for (const std::string& declaration : linked_declarations(source)) {
    const std::string type = function_or_its_class(source_tokens(declaration));
    const std::string_view head = std::string_view(declaration).substr(0, declaration.find('('));
    const bool is_member = head.find(type + "::") != head.npos || head.find(type + ">::") != head.npos;
    if (type.empty() || !is_member || tokens_.contains(type) || defines_class(source, type)) continue;

    const std::size_t at = text.find(declaration);
    if (at == text.npos) continue;
    const std::size_t brace = declaration.ends_with("}\n") ? at + declaration.size() - 3 : text.find("\n}\n", at);
    text.erase(at, brace + 3 - at);
  }
  return text;
}

std::string VariantNames::renamed_scenario(std::string_view scenario) const {
  std::string text;
  while (!scenario.empty()) {
    const std::string token(scenario.starts_with('#') ? scenario.substr(0, scenario.find('\n'))
                                                      : first_source_token(scenario));
    scenario.remove_prefix(token.size());
    text += components_.contains(token) ? components_.at(token) : token;
  }
  return text;
}

std::string VariantNames::clash_with(const std::string& header) const {
  for (const std::string& type : linked_types(header))
    if (std::ranges::any_of(tokens_, [&type](const auto& renaming) { return renaming.second == type; })) return type;
  return {};
}

}  // namespace conclave
