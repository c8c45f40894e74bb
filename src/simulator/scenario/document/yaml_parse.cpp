// Builds the tree from yaml-cpp's events, not from its nodes: events carry the place of everything, and its nodes
// accept keys given twice, aliases that contain themselves and documents that expand without end.

#include <fmt/format.h>
#include <yaml-cpp/eventhandler.h>
#include <yaml-cpp/exceptions.h>
#include <yaml-cpp/mark.h>
#include <yaml-cpp/parser.h>

#include <algorithm>
#include <sstream>
#include <unordered_map>

#include "core/text/utf8.hpp"
#include "simulator/scenario/document/yaml.hpp"
#include "simulator/scenario/document/yaml_aliases.hpp"

namespace conclave {

namespace {

/// Ends parsing; the error is already reported.
struct Refused {};

std::string too_large_message() {
  return fmt::format("larger than {} bytes: this is no scenario", kScenarioBytesMax);
}

std::string too_deep_message() {
  return fmt::format("lists and maps are nested more than {} deep", kScenarioDepthMax);
}

std::string too_many_message() {
  return fmt::format("more than {} values: this is no scenario", kScenarioNodesMax);
}

/// Turns yaml-cpp's places (from 0, in bytes) into ours (from 1, in characters).
class Places {
 public:
  explicit Places(std::string_view source) : source_(source) {}

  Location at(const YAML::Mark& mark) {
    const std::size_t place = position(mark);
    const std::size_t column = static_cast<std::size_t>(std::max(mark.column, 0));
    return {static_cast<std::uint32_t>(std::max(mark.line, 0)) + 1, characters(place - std::min(place, column), place)};
  }
  /// Without a mark, the slow way.
  Location of_byte(std::size_t place) const {
    const std::string_view before = source_.substr(0, place);
    const std::string_view line = before.substr(before.rfind('\n') + 1);
    return {static_cast<std::uint32_t>(std::count(before.begin(), before.end(), '\n') + 1),
            static_cast<std::uint32_t>(std::count_if(line.begin(), line.end(), starts_character) + 1)};
  }
  std::size_t position(const YAML::Mark& mark) const {
    return std::min(static_cast<std::size_t>(std::max(mark.pos, 0)), source_.size());
  }
  char byte(const YAML::Mark& mark) const { return position(mark) < source_.size() ? source_[position(mark)] : '\0'; }
  std::string_view before(const YAML::Mark& mark) const { return source_.substr(0, position(mark)); }
  std::string_view from(const YAML::Mark& mark) const { return source_.substr(position(mark)); }

 private:
  /// One more than the characters from `line_start` to `place`. Goes on from the last answer: a scenario of one long
  /// line would otherwise take quadratic time.
  std::uint32_t characters(std::size_t line_start, std::size_t place) {
    if (line_start != line_start_ || place < counted_to_) {
      line_start_ = counted_to_ = line_start;
      column_ = 1;
    }
    for (; counted_to_ < place; counted_to_++) column_ += starts_character(source_[counted_to_]);
    return column_;
  }

  std::string_view source_;
  std::size_t line_start_ = 0;
  std::size_t counted_to_ = 0;
  std::uint32_t column_ = 1;
};

std::string_view without_blanks(std::string_view text) {
  return text.substr(0, text.find_last_not_of(" \t\r\n") + 1);
}

/// Whether the quoted text that `text` begins with ends. Requires that it begins with a quote.
bool closes_its_quote(std::string_view text) {
  const char quote = text[0];
  for (std::size_t i = 1; i < text.size(); i++) {
    const bool doubled = quote == '\'' && text.substr(i).starts_with("''");
    if (doubled || (quote == '"' && text[i] == '\\')) {
      i++;
    } else if (text[i] == quote) {
      return true;
    }
  }
  return false;
}

/// The name after the `&` or `*` with which `text` begins.
std::string_view anchor_name(std::string_view text) {
  return text.empty() ? text : text.substr(1, text.find_first_of(" \t\r\n,[]{}") - 1);
}

/// Skips the anchor, if `text` begins with one, and the blanks and comments after it.
std::string_view after_anchor(std::string_view text) {
  if (!text.starts_with('&')) return text;
  std::size_t at = text.find_first_not_of(" \t\r\n", anchor_name(text).size() + 1);
  while (at < text.size() && text[at] == '#') at = text.find_first_not_of(" \t\r\n", text.find('\n', at));
  return text.substr(std::min(at, text.size()));
}

class TreeBuilder final : public YAML::EventHandler {
 public:
  TreeBuilder(std::string_view source, Diagnostics& diagnostics)
      : places_(source), diagnostics_(diagnostics), bytes_(source.size()) {}

  std::optional<Value> take_root() { return std::move(root_); }
  const Places& places() const { return places_; }
  const std::vector<std::string>& anchor_names() const { return anchor_names_; }
  /// Where the innermost list or map that is still open began.
  std::optional<Location> open_since() const {
    return open_.empty() ? std::nullopt : std::optional(open_.back().value.at);
  }

  void OnDocumentStart(const YAML::Mark& mark) override {
    if (!root_) return;
    if (places_.from(mark).starts_with("---"))
      refuse(mark, "a second document begins here", "a scenario is one document");
    refuse(mark, "this does not continue what stands above", "check the indentation");
  }
  void OnDocumentEnd() override {}

  void OnNull(const YAML::Mark& mark, YAML::anchor_t anchor) override {
    note_node(mark);
    Value value;
    value.at = places_.at(before_missing(mark));
    place(std::move(value), mark, anchor);
  }
  void OnAlias(const YAML::Mark& mark, YAML::anchor_t anchor) override {
    const AnchoredValues::Anchored* anchored = anchored_.find(anchor);
    if (!anchored) refuse(mark, "this alias is inside the value that it stands for");
    const std::string hint = "an alias counts as a copy of its value";
    if ((nodes_ += anchored->extent.nodes) > kScenarioNodesMax) refuse(mark, too_many_message(), hint);
    if ((bytes_ += anchored->extent.bytes) > kScenarioBytesMax) refuse(mark, too_large_message(), hint);
    if (open_.size() + anchored->extent.depth > kScenarioDepthMax) refuse(mark, too_deep_message(), hint);
    Value value = anchored->value;
    value.at = places_.at(mark);
    place(std::move(value), mark, YAML::NullAnchor);
  }
  void OnAnchor(const YAML::Mark&, const std::string& name) override { anchor_names_.push_back(name); }
  void OnScalar(const YAML::Mark& mark, const std::string& tag, YAML::anchor_t anchor,
                const std::string& text) override {
    note_node(mark);
    const bool quoted = tag == "!";
    const std::string_view written = after_anchor(places_.from(mark));
    if (quoted && (written.starts_with('"') || written.starts_with('\'')) && !closes_its_quote(written))
      refuse(mark, "this quote is never closed");
    place(Value::scalar(text, quoted, places_.at(mark)), mark, anchor);
  }
  void OnSequenceStart(const YAML::Mark& mark, const std::string&, YAML::anchor_t anchor,
                       YAML::EmitterStyle::value style) override {
    open(mark, Value::list({}, places_.at(mark)), anchor);
    open_.back().dashes = style == YAML::EmitterStyle::Block;
  }
  void OnSequenceEnd() override { close(); }
  void OnMapStart(const YAML::Mark& mark, const std::string&, YAML::anchor_t anchor,
                  YAML::EmitterStyle::value) override {
    open(mark, Value::map(places_.at(mark)), anchor);
  }
  void OnMapEnd() override { close(); }

 private:
  struct Open {
    Value value;
    bool dashes = false;                ///< a list with an entry a line
    std::optional<Value::Entry> key{};  ///< of a map: read, and its value not yet
    std::unordered_map<std::string, Location> keys{};
    YAML::anchor_t anchor = YAML::NullAnchor;
    std::optional<std::size_t> merge_key{};  ///< the position of `<<` among the entries
  };

  [[noreturn]] void refuse(const YAML::Mark& mark, std::string message, std::string hint = {}) {
    diagnostics_.error(places_.at(mark), std::move(message), std::move(hint));
    throw Refused();
  }

  void note_node(const YAML::Mark& mark) {
    if (++nodes_ > kScenarioNodesMax) refuse(mark, too_many_message());
    if (after_anchor(places_.from(mark)).starts_with('!'))
      diagnostics_.error(places_.at(mark), "tags are not supported: leave it out");
  }

  void open(const YAML::Mark& mark, Value value, YAML::anchor_t anchor) {
    note_node(mark);
    if (awaits_key()) refuse(mark, "a key must be a text, not " + value.describe(), "a bracket may be left open");
    if (open_.size() == kScenarioDepthMax) refuse(mark, too_deep_message());
    open_.push_back({.value = std::move(value), .anchor = anchor});
  }

  void close() {
    Value value = std::move(open_.back().value);
    if (open_.back().merge_key) apply_merge_key(value, *open_.back().merge_key, diagnostics_);
    keep_anchored(value, open_.back().anchor);
    open_.pop_back();
    put(std::move(value));
  }

  void keep_anchored(const Value& value, YAML::anchor_t anchor) {
    if (anchor == YAML::NullAnchor) return;
    anchored_.define(anchor, value);
    if (anchored_.nodes() <= kScenarioNodesMax) return;
    diagnostics_.error(value.at, too_many_message(), "a value counts once for each anchor around it");
    throw Refused();
  }

  bool awaits_key() const { return !open_.empty() && open_.back().value.is_map() && !open_.back().key; }

  void place(Value value, const YAML::Mark& mark, YAML::anchor_t anchor) {
    keep_anchored(value, anchor);
    if (awaits_key()) {
      take_key(std::move(value), mark);
    } else {
      put(std::move(value));
    }
  }

  void take_key(Value value, const YAML::Mark& mark) {
    if (!value.is_scalar()) refuse(mark, "a key must be a text, not " + value.describe());
    Open& map = open_.back();
    if (value.text == "<<" && !value.quoted) map.merge_key = map.value.entries.size();
    const auto [first, fresh] = map.keys.emplace(value.text, value.at);
    const bool in_list = open_.size() > 1 && (open_[open_.size() - 2].dashes || value.text == "group");
    if (!fresh && in_list && value.text == map.value.entries.front().key && value.at.line > first->second.line)
      refuse(mark, fmt::format("the key `{}` is given twice", value.text),
             fmt::format("the first is in line {}; begin each entry of a list with `- `", first->second.line));
    if (!fresh)
      diagnostics_.error(value.at, fmt::format("the key `{}` is given twice", value.text),
                         fmt::format("the first is in line {}", first->second.line));
    map.key = Value::Entry{std::move(value.text), value.at, {}};
  }

  /// Adds a finished value to what encloses it.
  void put(Value value) {
    if (open_.empty()) {
      root_ = std::move(value);
      return;
    }
    Open& parent = open_.back();
    if (parent.value.is_list()) {
      parent.value.items.push_back(std::move(value));
      return;
    }
    if (value.kind == Value::Kind::null) value.at = parent.key->at;
    parent.key->value = std::move(value);
    parent.value.entries.push_back(std::move(*parent.key));
    parent.key.reset();
  }

  /// yaml-cpp places a list entry that is not there at whatever comes next: better at the `-` that announced it.
  YAML::Mark before_missing(YAML::Mark mark) const {
    if (open_.empty() || !open_.back().dashes) return mark;
    const std::string_view all = places_.before(mark);
    std::string_view before = without_blanks(all);
    std::size_t line_start = before.rfind('\n') + 1;
    for (std::size_t comment; (comment = before.find('#', line_start)) != std::string_view::npos;) {
      before = without_blanks(before.substr(0, comment));
      line_start = before.rfind('\n') + 1;
    }
    if (!before.ends_with('-')) return mark;
    mark.line -=
        static_cast<int>(std::count(all.begin() + static_cast<std::ptrdiff_t>(before.size()), all.end(), '\n'));
    mark.column = static_cast<int>(before.size() - 1 - line_start);
    mark.pos = static_cast<int>(before.size() - 1);
    return mark;
  }

  Places places_;
  Diagnostics& diagnostics_;
  std::vector<Open> open_;
  std::optional<Value> root_;
  std::size_t nodes_ = 0;
  std::size_t bytes_;  ///< of the source and of the texts that aliases have copied
  AnchoredValues anchored_;
  std::vector<std::string> anchor_names_;
};

struct Translation {
  std::string_view yaml_cpp;  ///< how its message begins
  std::string_view message;
  std::string_view hint;
};

constexpr std::string_view kQuoteIt = "a text with special characters needs quotes: \"…\"";
constexpr std::string_view kIndentation = "check the indentation, and that the line above is complete";
constexpr std::string_view kNoAnchorName = "expected the name of an anchor after `&` or `*`";
const Translation kTranslations[] = {
    {YAML::ErrorMsg::ALIAS_NOT_FOUND, kNoAnchorName, kQuoteIt},
    {YAML::ErrorMsg::ANCHOR_NOT_FOUND, kNoAnchorName, kQuoteIt},
    {YAML::ErrorMsg::CHAR_IN_ALIAS, kNoAnchorName, kQuoteIt},
    {YAML::ErrorMsg::CHAR_IN_ANCHOR, kNoAnchorName, kQuoteIt},
    {YAML::ErrorMsg::TAG_WITH_NO_SUFFIX, "tags are not supported: leave it out", ""},
    {YAML::ErrorMsg::END_OF_VERBATIM_TAG, "tags are not supported: leave it out", ""},
    {YAML::ErrorMsg::CHAR_IN_TAG_HANDLE, "tags are not supported: leave it out", ""},
    {YAML::ErrorMsg::END_OF_MAP_FLOW, "`,` or `}` is missing before this", kQuoteIt},
    {YAML::ErrorMsg::END_OF_SEQ_FLOW, "`,` or `]` is missing before this", kQuoteIt},
    {YAML::ErrorMsg::END_OF_MAP, "this does not fit the map that it stands in", kIndentation},
    {YAML::ErrorMsg::END_OF_SEQ, "this does not fit the list that it stands in", kIndentation},
    {YAML::ErrorMsg::FLOW_END, "this bracket closes nothing that is open", ""},
    {YAML::ErrorMsg::MAP_VALUE, "a `:` is not expected here", "either the indentation is wrong, or quotes are missing"},
    {YAML::ErrorMsg::MAP_KEY, "a key is not expected here", kIndentation},
    {YAML::ErrorMsg::BLOCK_ENTRY, "a list entry is not expected here", "begin the list on a line of its own"},
    {YAML::ErrorMsg::UNKNOWN_TOKEN, "no value can begin with this character", kQuoteIt},
    {YAML::ErrorMsg::EOF_IN_SCALAR, "the text ends within quotes", ""},
    {YAML::ErrorMsg::INVALID_ESCAPE, "unknown escape after `\\`", "write `\\\\` for a backslash, or use '…'"},
};

/// Reports what yaml-cpp could not parse, in words that need no knowledge of its inside.
void report(const YAML::Exception& failure, const TreeBuilder& builder, Diagnostics& diagnostics) {
  const Places& places = builder.places();
  const Location at = places.of_byte(places.position(failure.mark));  // its line and column are lost at the end of file
  const std::string_view before = places.before(failure.mark);
  const std::string_view line = before.substr(before.rfind('\n') + 1);
  const bool indents_with_tab = line.substr(0, line.find_first_not_of(" \t")).find('\t') != std::string_view::npos;
  if (indents_with_tab || failure.msg == YAML::ErrorMsg::TAB_IN_INDENTATION)
    return diagnostics.error(at, "a tab is used for indentation", "indent with spaces");

  const bool in_brackets =
      failure.msg == YAML::ErrorMsg::END_OF_MAP_FLOW || failure.msg == YAML::ErrorMsg::END_OF_SEQ_FLOW;
  if (in_brackets && places.from(failure.mark).empty() && builder.open_since())
    return diagnostics.error(*builder.open_since(), "this bracket is never closed");
  if (in_brackets && places.byte(failure.mark) == '[' && !before.empty() && before.back() != ' ')
    return diagnostics.error(at, "within brackets, a text with `[` needs quotes", "for example \"replica[3]\"");

  if (failure.msg.starts_with(YAML::ErrorMsg::UNKNOWN_ANCHOR)) {
    const std::string_view name = anchor_name(places.from(failure.mark));
    return diagnostics.error(
        at, fmt::format("no anchor `&{}` comes before this alias", name),
        builder.anchor_names().empty() ? std::string(kQuoteIt) : suggestion(name, builder.anchor_names()));
  }

  for (const Translation& known : kTranslations)
    if (failure.msg.starts_with(known.yaml_cpp))
      return diagnostics.error(at, std::string(known.message), std::string(known.hint));
  diagnostics.error(at, "this is not YAML: " + failure.msg);
}

bool check_text(std::string_view text, Diagnostics& diagnostics) {
  if (text.size() > kScenarioBytesMax) {
    diagnostics.error({1, 1}, too_large_message());
    return false;
  }
  const std::size_t bad = find_bad_byte(text);
  if (bad == std::string_view::npos) return true;
  diagnostics.error(Places(text).of_byte(bad),
                    fmt::format("the byte 0x{:02x} is not text in UTF-8", static_cast<unsigned char>(text[bad])),
                    "a scenario is a text file in UTF-8 without control characters");
  return false;
}

/// yaml-cpp keeps all tokens between brackets, at about 240 bytes each, before it reports the first. So this looks for
/// texts that are far beyond the limits. The tolerance is for brackets in unquoted texts.
bool check_brackets(std::string_view text, Diagnostics& diagnostics) {
  constexpr std::size_t kToleratedDepth = 10'000;
  std::size_t depth = 0, values = 0, too_deep = 0, at = 0;
  for (; at < text.size() && depth <= kToleratedDepth && values <= 2 * kScenarioNodesMax; at++) {
    const char c = text[at];
    const bool begins = at == 0 || std::string_view(" \t\n[{,").find(text[at - 1]) != std::string_view::npos;
    if (begins && (c == '#' || c == '"' || c == '\''))
      at = std::min(text.find_first_of(std::string{c == '#' ? '\n' : c, '\n'}, at + 1), text.size());
    if ((c == '[' || c == '{') && depth++ == kScenarioDepthMax) too_deep = at;
    if (depth > 0 && (c == ']' || c == '}')) depth--, values++;
    if (depth > 0 && c == ',') values++;
  }
  if (at >= text.size()) return true;
  const bool deep = depth > kToleratedDepth;
  diagnostics.error(Places(text).of_byte(deep ? too_deep : at), deep ? too_deep_message() : too_many_message());
  return false;
}

}  // namespace

std::optional<Value> parse_yaml(std::string_view text, Diagnostics& diagnostics) {
  if (!check_text(text, diagnostics) || !check_brackets(text, diagnostics)) return std::nullopt;
  const std::size_t errors_before = diagnostics.count();
  TreeBuilder builder(text, diagnostics);
  try {
    std::istringstream stream{std::string(text)};
    YAML::Parser parser(stream);
    while (parser.HandleNextDocument(builder)) {
    }
  } catch (const YAML::Exception& failure) {
    report(failure, builder, diagnostics);
  } catch (const Refused&) {
  }
  if (diagnostics.count() > errors_before) return std::nullopt;
  std::optional<Value> root = builder.take_root();
  if (!root) diagnostics.error({1, 1}, "there is nothing in it");
  return root;
}

}  // namespace conclave
