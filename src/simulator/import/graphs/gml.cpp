// The Graph Modelling Language (Himsolt, 1997), as NetworkX, igraph, Shadow and the Internet Topology Zoo write it:
// pairs of a key and a number, a quoted text or a list of pairs in brackets.

#include <fmt/format.h>
#include <utf8proc.h>

#include <algorithm>
#include <array>
#include <charconv>
#include <functional>
#include <optional>
#include <set>

#include "core/text/text_forms.hpp"
#include "core/text/utf8.hpp"
#include "simulator/import/graphs/graph_attributes.hpp"
#include "simulator/import/tables/sheet_cell.hpp"

namespace conclave {

namespace {

constexpr std::size_t kGmlDepthMax = 100;

struct GmlToken {
  enum class Kind : std::uint8_t { end, open, close, word, text };
  Kind kind = Kind::end;
  std::string_view text;
  std::size_t line = 0;
};

class GmlLexer {
 public:
  explicit GmlLexer(std::string_view text) : text_(text) {}

  /// A text without its closing quote ends the input.
  GmlToken next() {
    skip_space();
    if (text_.empty()) return {GmlToken::Kind::end, {}, line_};

    const char first = text_[0];
    if (first == '[' || first == ']') return take(first == '[' ? GmlToken::Kind::open : GmlToken::Kind::close, 0, 1, 1);
    const std::size_t end =
        first == '"' ? text_.find('"', 1) : std::min(text_.find_first_of(" \t\n[]\""), text_.size());
    if (end == text_.npos) return {GmlToken::Kind::end, {}, line_};
    return first == '"' ? take(GmlToken::Kind::text, 1, end - 1, end + 1) : take(GmlToken::Kind::word, 0, end, end);
  }

 private:
  GmlToken take(GmlToken::Kind kind, std::size_t from, std::size_t length, std::size_t consumed) {
    const GmlToken token{kind, text_.substr(from, length), line_};
    advance(consumed);
    return token;
  }
  void advance(std::size_t length) {
    length = std::min(length, text_.size());
    line_ += static_cast<std::size_t>(std::ranges::count(text_.substr(0, length), '\n'));
    text_.remove_prefix(length);
  }
  void skip_space() {
    for (advance(text_.find_first_not_of(" \t\n")); text_.starts_with('#'); advance(text_.find_first_not_of(" \t\n")))
      advance(text_.find('\n'));
  }

  std::string_view text_;
  std::size_t line_ = 1;
};

/// Encodes a character, or returns an empty text for a number that is no printable character.
std::string utf8_of(std::uint32_t code) {
  if (code < 0x20 || code > 0x10ffff) return {};
  std::array<utf8proc_uint8_t, 4> encoded{};
  const utf8proc_ssize_t length = utf8proc_encode_char(static_cast<utf8proc_int32_t>(code), encoded.data());
  const std::string bytes(encoded.begin(), encoded.begin() + length);
  return find_bad_byte(bytes) == std::string::npos ? bytes : "";
}

/// Replaces `&amp;`, `&quot;` and `&#228;`.
std::string without_entities(std::string_view text) {
  constexpr std::size_t kEntityBytesMax = 10;
  std::string plain;
  while (!text.empty()) {
    const std::size_t end = text[0] == '&' ? text.substr(0, kEntityBytesMax).find(';') : text.npos;
    const std::string_view name = end == text.npos ? std::string_view() : text.substr(1, end - 1);
    std::uint32_t code = name == "amp" ? '&' : name == "quot" ? '"' : name == "lt" ? '<' : name == "gt" ? '>' : 0;
    if (name.starts_with('#')) std::from_chars(name.data() + 1, name.data() + name.size(), code);
    const std::string character = utf8_of(code);
    plain += character.empty() ? text.substr(0, 1) : std::string_view(character);
    text.remove_prefix(character.empty() ? 1 : end + 1);
  }
  return normalised(plain, TextForm::composed);
}

class GmlReader {
 public:
  explicit GmlReader(std::string_view text) : lexer_(text) {}

  EdgeTable read() {
    bool found = false;
    read_pairs(0, [&](const GmlToken& key, const GmlToken& value) {
      if (key.text != "graph" || value.kind != GmlToken::Kind::open) return skip(value, 1);
      if (std::exchange(found, true)) fail(key, "there is a second graph; expected one");
      read_pairs(1, [&](const GmlToken& part, const GmlToken& content) { read_part(part, content); });
    });

    for (const auto& [id, line] : mentioned_)
      if (!ids_.contains(id))
        fail({.line = line}, fmt::format("the edge names `{}`, which is the `id` of no node", id));

    std::set<std::string_view> distinct;
    for (const auto& [id, label] : labels_) distinct.insert(label);
    const bool labelled = distinct.size() == ids_.size();
    if (labelled) graph_.rename_nodes(labels_);
    EdgeTable table = graph_.take();
    table.report.columns.push_back({labelled ? "label" : "id", "node", ""});
    return table;
  }

 private:
  [[noreturn]] static void fail(const GmlToken& at, std::string_view message) {
    throw TableError(fmt::format("line {}: {}", at.line, message));
  }

  /// Reads pairs up to the bracket that closes a list, or up to the end at depth 0.
  void read_pairs(std::size_t depth, const std::function<void(const GmlToken&, const GmlToken&)>& visit) {
    using Kind = GmlToken::Kind;
    for (GmlToken key = lexer_.next(); key.kind != (depth == 0 ? Kind::end : Kind::close); key = lexer_.next()) {
      if (depth > kGmlDepthMax) fail(key, fmt::format("lists are nested more than {} deep", kGmlDepthMax));
      if (key.kind == Kind::end) fail(key, "the file ends within a list or a text; it may be cut off");
      if (key.kind != Kind::word || is_digit(key.text[0]))
        fail(key, fmt::format("found `{}`, expected a key of GML such as `node` or `id`", cut_off(key.text, 60)));

      const GmlToken value = lexer_.next();
      if (value.kind == Kind::end || value.kind == Kind::close)
        fail(key, fmt::format("the key `{}` has no value", cut_off(key.text, 60)));
      visit(key, value);
    }
  }

  void skip(const GmlToken& value, std::size_t depth) {
    if (value.kind == GmlToken::Kind::open)
      read_pairs(depth, [&](const GmlToken& /*key*/, const GmlToken& inner) { skip(inner, depth + 1); });
  }

  /// Removes the attribute, and returns its value.
  static std::string take_attribute(GraphAttributes::Values& values, const GmlToken& element, std::string_view name) {
    const auto found = std::ranges::find_if(values, [&](const auto& value) { return value.first == name; });
    if (found == values.end() || found->second.empty()) {
      if (name == "label") return {};
      fail(element, fmt::format("the {} has no `{}`", element.text, name));
    }
    std::string value = std::move(found->second);
    values.erase(found);
    return value;
  }

  void read_part(const GmlToken& part, const GmlToken& content) {
    if (content.kind != GmlToken::Kind::open || (part.text != "node" && part.text != "edge")) return skip(content, 2);

    GraphAttributes::Values values;
    read_pairs(2, [&](const GmlToken& key, const GmlToken& value) {
      if (value.kind == GmlToken::Kind::open) return skip(value, 3);
      values.emplace_back(key.text, trimmed(without_entities(value.text)));
    });

    if (part.text == "edge") {
      std::string source = take_attribute(values, part, "source"), target = take_attribute(values, part, "target");
      mentioned_.try_emplace(source, part.line);
      mentioned_.try_emplace(target, part.line);
      return graph_.add_edge(part.line, std::move(source), std::move(target), values);
    }

    std::string id = take_attribute(values, part, "id"), label = take_attribute(values, part, "label");
    if (!ids_.insert(id).second) fail(part, fmt::format("there are two nodes with the `id` `{}`", id));
    if (!label.empty() && label.find_first_of("\n*") == label.npos) labels_.emplace(id, std::move(label));
    graph_.add_node(part.line, std::move(id), std::move(values));
  }

  GmlLexer lexer_;
  GraphAttributes graph_;
  std::set<std::string> ids_;
  std::map<std::string, std::string> labels_;     ///< the label of each id
  std::map<std::string, std::size_t> mentioned_;  ///< the first line of an edge with each id
};

}  // namespace

/// Pairs such as `Creator "igraph"` can precede the graph.
bool is_gml(std::string_view text) {
  constexpr std::size_t kPairsBeforeMax = 10;
  GmlLexer lexer(text);
  for (std::size_t i = 0; i < kPairsBeforeMax; i++) {
    const GmlToken key = lexer.next(), value = lexer.next();
    if (key.kind != GmlToken::Kind::word) return false;
    if (value.kind == GmlToken::Kind::open) return key.text == "graph" && !is_whole_number(lexer.next().text);
  }
  return false;
}

EdgeTable read_gml(std::string_view text) {
  return GmlReader(text).read();
}

}  // namespace conclave
