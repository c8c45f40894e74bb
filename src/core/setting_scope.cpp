#include "core/setting_scope.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <charconv>
#include <utility>

#include "core/component.hpp"
#include "core/text/join_text.hpp"
#include "core/user_error.hpp"
#include "core/variants.hpp"

namespace conclave {

namespace {

/// The settings that a stack can read, and how a text names them. `host` is declared by ComponentInfo::uses_host.
constexpr std::pair<std::string_view, std::string_view> kSharedSettings[] = {
    {"workload", "takes requests"},
    {"workload.payload", "sends the payload of requests"},
    {"overlay", "uses an overlay"},
    {"crypto", "uses signatures"},
    {"wall_clock", "reads the wall clock"},
    {"host_price", "has a cost for the time of its hosts"},
    {"host", "computes or transfers data on its host"},
    {"workload.tokens", "calls a model with the token counts of requests"},
    {"workload.models", "calls the model that a request names"}};

std::vector<std::string_view> pieces_of(std::string_view text, std::string_view separator) {
  std::vector<std::string_view> pieces;
  for (std::size_t at = text.find(separator); at != text.npos; at = text.find(separator)) {
    pieces.push_back(text.substr(0, at));
    text.remove_prefix(at + separator.size());
  }
  pieces.push_back(text);
  return pieces;
}

std::string_view shared_setting_text(std::string_view setting) {
  std::vector<std::string> names;
  for (const auto& [name, phrase] : kSharedSettings) {
    if (name == setting) return phrase;
    names.emplace_back(name);
  }
  throw UserError(fmt::format("unknown shared setting `{}`: {}", setting, suggestion(setting, names)));
}

std::optional<double> leading_number(std::string_view text) {
  double number = 0;
  if (std::from_chars(text.data(), text.data() + text.size(), number).ec != std::errc()) return std::nullopt;
  return number;
}

struct SettingTest {
  enum class Form { is, is_not, given, not_given, exceeds, reads };
  std::string_view key;
  Form form;
  std::string_view operand;
};

SettingTest parse_setting_test(std::string_view test) {
  using Form = SettingTest::Form;
  const std::vector<std::string_view> words = pieces_of(test, " ");
  const std::string_view key = words.front(), last = words.back();
  if (!key.empty() && !last.empty()) {
    if (words.size() == 3 && words[1] == "is" && last != "not")
      return {key, last == "given" ? Form::given : Form::is, last};
    if (words.size() == 4 && words[1] == "is" && words[2] == "not")
      return {key, last == "given" ? Form::not_given : Form::is_not, last};
    if (words.size() == 3 && words[1] == "exceeds" && leading_number(last)) return {key, Form::exceeds, last};
    if (words.size() == 3 && key == "stack" && words[1] == "reads") return {key, Form::reads, last};
  }

  throw UserError(
      fmt::format("found the condition `{}`, expected `KEY is VALUE`, `KEY is not VALUE`, `KEY is given`, "
                  "`KEY is not given`, `KEY exceeds NUMBER` or `stack reads SETTING`",
                  test));
}

/// A component with options is a map with its name as the only key. Durations can be written in several units.
bool is_any_of(const Value& value, std::string_view choices) {
  const std::string_view text = value.entries.size() == 1 ? value.entries.front().key : value.text;
  return std::ranges::any_of(pieces_of(choices, "|"), [text](std::string_view choice) {
    Duration a{}, b{};
    return text == choice || original_of(text) == choice || (!parse(text, a) && !parse(choice, b) && a == b);
  });
}

void collect_values(const Value& value, std::string_view path, std::vector<const Value*>& found) {
  if (value.is_list()) {
    for (const Value& item : value.items) collect_values(item, path, found);
  } else if (path.empty()) {
    if (value.is_map() || !value.text.empty()) found.push_back(&value);
  } else if (value.is_map()) {
    const std::size_t dot = path.find('.');
    if (const Value* inner = value.find(path.substr(0, dot)))
      collect_values(*inner, dot == path.npos ? "" : path.substr(dot + 1), found);
  }
}

std::string setting_test_text(const SettingTest& test) {
  using Form = SettingTest::Form;
  std::vector<std::string_view> choices = pieces_of(test.operand, "|");
  std::string listed = fmt::format("`{}`", choices.back());
  choices.pop_back();
  if (!choices.empty()) listed = fmt::format("`{}` or {}", join_text(choices, "`, `"), listed);

  switch (test.form) {
    case Form::is: return fmt::format("`{}` is {}", test.key, listed);
    case Form::is_not: return fmt::format("`{}` is not {}", test.key, listed);
    case Form::given: return fmt::format("`{}` is given", test.key);
    case Form::not_given: return fmt::format("`{}` is not given", test.key);
    case Form::exceeds: return fmt::format("`{}` exceeds {}", test.key, test.operand);
    case Form::reads: break;
  }
  return fmt::format("a protocol or layer {}", shared_setting_text(test.operand));
}

/// Splits an entry of Traits::reads into its setting and its condition.
std::pair<std::string_view, std::string_view> read_setting_of(std::string_view entry) {
  constexpr std::string_view kIf = " if ";
  entry.remove_prefix(std::min(entry.find_first_not_of(' '), entry.size()));
  const std::size_t at = entry.find(kIf);
  return {entry.substr(0, at), at == entry.npos ? "" : entry.substr(at + kIf.size())};
}

}  // namespace

bool SettingScope::holds(std::string_view condition) const {
  if (condition.empty()) return true;
  return std::ranges::any_of(pieces_of(condition, " or "), [this](std::string_view alternative) {
    return std::ranges::all_of(pieces_of(alternative, " and "), [this](std::string_view test) { return passes(test); });
  });
}

bool SettingScope::passes(std::string_view text) const {
  using Form = SettingTest::Form;
  const SettingTest test = parse_setting_test(text);
  if (test.form == Form::reads) return stack_reads(test.operand);

  const std::vector<const Value*> found = values(test.key);
  const auto matches = [&test](const Value* value) { return is_any_of(*value, test.operand); };
  switch (test.form) {
    case Form::is: return std::ranges::any_of(found, matches);
    case Form::is_not: return found.empty() || !std::ranges::all_of(found, matches);
    case Form::given: return !found.empty();
    case Form::not_given: return found.empty();
    default: break;
  }
  return std::ranges::any_of(
      found, [&test](const Value* value) { return leading_number(value->text) > leading_number(test.operand); });
}

bool SettingScope::owns(std::string_view key) const {
  if (resolved_.is_map() && resolved_.find(key)) return true;
  return table_ && std::ranges::any_of(table_->params(), [key](const auto& param) { return param.name == key; });
}

std::vector<const Value*> SettingScope::values(std::string_view key) const {
  std::vector<const Value*> found;
  for (const SettingScope* scope = this; scope; scope = scope->outer_) {
    if (!scope->owns(key.substr(0, key.find('.')))) continue;
    collect_values(scope->resolved_, key, found);
    return found;
  }

  // No enclosing scope has the key, so it can only be `COMPONENT.option` in one of the groups.
  if (key.find('.') == key.npos) return found;
  for (const Value* group : groups()) {
    collect_values(*group, key, found);
    for (const Value::Entry& layer : group->entries)  // a layer can embed the component
      collect_values(layer.value, key, found);
  }
  return found;
}

bool SettingScope::is_written(std::string_view option) const {
  return written_ && written_->is_map() && written_->find(option);
}

std::vector<const Value*> SettingScope::groups() const {
  if (outer_) return outer_->groups();
  std::vector<const Value*> found;
  collect_values(resolved_, "agents", found);
  return found;
}

bool SettingScope::stack_reads(std::string_view setting) const {
  const SettingScope* scope = this;
  for (; scope->outer_; scope = scope->outer_)
    if (!scope->outer_->outer_ && scope->owns("stack")) return scope->own_stack_reads(setting);

  return std::ranges::any_of(
      groups(), [&](const Value* group) { return SettingScope(*group, nullptr, scope).own_stack_reads(setting); });
}

bool SettingScope::own_stack_reads(std::string_view setting) const {
  const std::vector<const Value*> stack = values("stack");
  return std::ranges::any_of(stack, [&](const Value* element) {
    const ComponentInfo* info =
        find_component(element == stack.back() ? ProtocolKind::kName : LayerKind::kName, element->text);
    if (!info || info->traits.reads.empty() || (setting == "host" && info->uses_host)) return true;

    const Value none;
    const Value* options = resolved_.find(element->text);
    const SettingScope own(options ? *options : none, info->params, this);
    return std::ranges::any_of(pieces_of(info->traits.reads, ","), [&](std::string_view entry) {
      const auto [name, condition] = read_setting_of(entry);
      return name == setting && own.holds(condition);
    });
  });
}

std::string condition_text(std::string_view condition) {
  if (condition.empty()) return {};
  std::vector<std::string> alternatives;
  for (const std::string_view alternative : pieces_of(condition, " or ")) {
    std::vector<std::string> tests;
    for (const std::string_view test : pieces_of(alternative, " and "))
      tests.push_back(setting_test_text(parse_setting_test(test)));
    alternatives.push_back(join_text(tests, " and "));
  }
  return join_text(alternatives, ", or if ");
}

std::string condition_text(const ParamTable::Param& option) {
  return option.applies ? option.condition : condition_text(option.condition);
}

std::string reads_text(std::string_view reads) {
  if (reads.empty()) return {};
  if (reads == "nothing") return "no shared setting";
  std::vector<std::string> entries;
  for (const std::string_view entry : pieces_of(reads, ",")) {
    const auto [name, condition] = read_setting_of(entry);
    shared_setting_text(name);  // throws if it is unknown
    entries.push_back(fmt::format("`{}`{}{}", name, condition.empty() ? "" : " if ", condition_text(condition)));
  }
  return join_text(entries, ", ");
}

}  // namespace conclave
