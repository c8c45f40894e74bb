#include "scenario/schema/remedies.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <functional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "core/component.hpp"
#include "core/join_text.hpp"
#include "core/utf8.hpp"
#include "scenario/schema/sections.hpp"

namespace conclave {

namespace {

Diagnostics with_remedies(const Diagnostics& found, const std::function<std::string(const Diagnostic&)>& remedy_of) {
  Diagnostics out;
  for (const Diagnostic& error : found.all()) {
    const std::string remedy = remedy_of(error);
    out.error(error.at, error.message, remedy + (remedy.empty() || error.hint.empty() ? "" : "\n") + error.hint);
  }
  // It is full by now, and only counts these.
  for (std::size_t more = found.all().size(); more < found.count(); more++) out.error({}, std::to_string(more));
  return out;
}

void collect_words(const Value& value, std::set<std::string_view>& words) {
  words.insert(value.text);
  for (const Value& item : value.items) collect_words(item, words);
  for (const Value::Entry& entry : value.entries) words.insert(entry.key), collect_words(entry.value, words);
}

/// Finds the sections in which a key is valid, and keeps those that are nearest to where it stands.
class KeyHomes {
 public:
  /// `around` is the group, fault, check or top-level section that has the key, or else the document.
  KeyHomes(std::string key, const Value& around, const Value& document) : key_(std::move(key)) {
    collect_words(around, near_);
    collect_words(document, used_);
  }

  std::string remedy() {
    constexpr std::size_t kShownMax = 3;
    search(ScenarioSection::params(), "", "at the top level", 1);
    search(GroupSection::params(), "", "in a group of `agents`", near_.contains("group") ? 0 : 2);
    search(LinkFaultSection::params(), "", "in an entry of `faults` with `link`", 3);
    for (const ComponentInfo& component : all_components()) search(component);
    if (homes_.empty()) return {};
    const bool more = homes_.size() > kShownMax;
    homes_.resize(std::min(homes_.size(), kShownMax));
    return fmt::format("`{}` belongs {}{}", key_, join_text(homes_, ", or "), more ? ", among other places" : "");
  }

 private:
  int distance_of(std::string_view name) const { return near_.contains(name) ? 0 : used_.contains(name) ? 1 : 5; }

  void search(const ComponentInfo& component) {
    const std::string name(component.name);
    const int distance = 2 * distance_of(name);
    if (component.kind == ProtocolKind::kName || component.kind == LayerKind::kName) {
      if (name == key_) add("in a group that has it in its `stack`", 0);
      search(*component.params, name, "in a group with that " + std::string(component.kind), distance);
    } else if (component.kind == CheckerKind::kName) {
      if (name == key_) add("in the list `checks`", 4);
      search(*component.params, name, "in `checks`", distance);
    } else if (component.kind == BehaviourKind::kName || component.kind == LinkKind::kName) {
      search(*component.params, "", fmt::format("in an entry of `faults` with `{}`", name), distance);
    }
  }

  void search(const ParamTable& table, const std::string& path, const std::string& place, int distance) {
    for (const ParamTable::Param& param : table.params()) {
      if (param.name == key_) add(path.empty() ? place : fmt::format("under `{}` {}", path, place), distance);
      if (param.section && param.section != &GroupSection::params())
        search(*param.section, path.empty() ? param.name : path + "." + param.name, place,
               distance + distance_of(param.name));
    }
  }

  void add(std::string home, int distance) {
    if (!homes_.empty() && distance > distance_) return;
    if (distance < distance_) homes_.clear();
    distance_ = distance;
    homes_.push_back(std::move(home));
  }

  const std::string key_;
  std::set<std::string_view> near_, used_;
  std::vector<std::string> homes_;
  int distance_ = 0;
};

/// Within braces, any text between two commas is a key without a value.
std::string slip_remedy(const Value::Entry& entry, const Value::Entry* previous) {
  const std::string& key = entry.key;
  if (entry.value.kind != Value::Kind::null || key.empty()) return {};
  if (previous && !previous->value.text.empty() && is_digit(previous->value.text.back()) && is_digit(key[0])) {
    const std::string& whole = previous->value.text;
    const bool thousands = std::min(key.find_first_not_of("0123456789"), key.size()) == 3 && whole != "0";
    return fmt::format("a comma ends the value of `{}`; write `{}{}{}`", previous->key, whole, thousands ? "" : ".",
                       key);
  }
  const std::size_t mark = key.find_first_of(":= "), value = key.find_first_not_of(":= ", mark);
  if (value != key.npos)
    return fmt::format("a colon and a space follow a key; write `{}: {}`", key.substr(0, mark), key.substr(value));
  return {};
}

std::string key_remedy(const Diagnostic& error, const Value& value, const Value& around, const Value& document) {
  for (const Value& item : value.items)
    if (std::string found = key_remedy(error, item, &value == &around ? item : around, document); !found.empty())
      return found;
  const Value::Entry* previous = nullptr;
  for (const Value::Entry& entry : value.entries) {
    std::string found = key_remedy(error, entry.value, &value == &document ? entry.value : around, document);
    if (entry.at == error.at && error.message == unknown_key(entry.key)) {
      found = slip_remedy(entry, previous);
      if (found.empty()) found = KeyHomes(entry.key, around, document).remedy();
    }
    if (!found.empty()) return found;
    previous = &entry;
  }
  return {};
}

std::string list_remedy(const Diagnostic& error, const Value& document) {
  for (const ParamTable::Param& param : ScenarioSection::params().params()) {
    const Value* value = document.find(param.name);
    if (value && value->at == error.at && !value->is_list() && param.schema.starts_with(R"({"type":"array")"))
      return "begin each entry with `- ` on a line of its own, or write the entries between `[` and `]`";
  }
  return {};
}

std::string typing_remedy(std::string_view line) {
  if (line.substr(0, line.size() - 1).find('\r') != line.npos)
    return "the lines end with CR alone; save the file with LF or CRLF";
  line = line.substr(0, line.find('#'));
  const auto has = [&](std::string_view part) { return line.find(part) != line.npos; };
  if (has("“") || has("”") || has("„") || has("‘")) return "typographic quotes do not quote; write \" instead";
  if (has("\u00a0") || has("\u202f")) return "there is a no-break space; replace it with an ordinary one";
  line.remove_prefix(std::min(line.find_first_not_of(' '), line.size()));
  if (line.starts_with("–") || line.starts_with("—") || (line.size() > 1 && line[0] == '-' && is_letter(line[1])))
    return "an entry of a list begins with a plain `-` and a space";
  const std::size_t colon = line.find_first_not_of("abcdefghijklmnopqrstuvwxyz_");
  if (colon > 0 && colon != line.npos && line[colon] == ':' && colon + 1 < line.size() && line[colon + 1] > ' ')
    return fmt::format("write a space after `{}`", line.substr(0, colon + 1));
  return {};
}

}  // namespace

Diagnostics with_key_remedies(const Diagnostics& found, const Value& document) {
  return with_remedies(found, [&](const Diagnostic& error) {
    const std::string remedy = key_remedy(error, document, document, document);
    return remedy.empty() ? list_remedy(error, document) : remedy;
  });
}

Diagnostics with_typing_remedies(const Diagnostics& found, std::string_view source) {
  return with_remedies(found, [&](const Diagnostic& error) {
    std::string_view rest = source, line, above;
    for (std::uint32_t number = 0; number < error.at.line && !rest.empty(); number++) {
      above = std::exchange(line, rest.substr(0, rest.find('\n')));
      rest.remove_prefix(std::min(line.size() + 1, rest.size()));
    }
    // A line that is no `key: value` continues in the next one, which gets the error.
    const std::string remedy = typing_remedy(line);
    return remedy.empty() && above.find(": ") == above.npos ? typing_remedy(above) : remedy;
  });
}

}  // namespace conclave
