// DOT: the part of the language that says which nodes and edges there are. Subgraphs count for what is in them.

#include <fmt/format.h>

#include <algorithm>

#include "scenario/import/workflow.hpp"

namespace conclave {

namespace {

/// Subgraphs within each other at most.
constexpr int kSubgraphsMax = 100;

class Dot {
 public:
  explicit Dot(std::string_view text) : text_(text) { advance(); }

  std::vector<WorkflowTask> read() {
    if (is("strict")) advance();
    if (is("graph")) fail("the edges of a `graph` have no direction, expected a `digraph`");
    if (!is("digraph"))
      throw WorkflowError("this is no workflow: expected WfCommons (JSON), DAX (XML) or a `digraph` (DOT)");
    advance();
    if (!is("{")) advance();  // its name
    read_block({});
    return std::move(tasks_);
  }

 private:
  using Attributes = std::map<std::string, std::string>;
  using Names = std::vector<std::string>;

  // Words: names, texts in quotes, and signs.

  void advance() {
    skip_blanks();
    quoted_ = false;
    if (at_ == text_.size()) return void(word_.clear());
    const char c = text_[at_];
    if (c == '"') return read_quoted();
    if (c == '<') return read_html();
    if (text_.substr(at_, 2) == "->" || text_.substr(at_, 2) == "--") return take(2);
    std::size_t length = 0;
    while (at_ + length < text_.size() && is_name(text_[at_ + length])) length++;
    if (length == 0 && c == '-')  // a negative number
      for (length = 1; at_ + length < text_.size() && is_name(text_[at_ + length]);) length++;
    take(std::max<std::size_t>(1, length));
  }

  static bool is_name(char c) {
    return std::isalnum(static_cast<unsigned char>(c)) || c == '_' || c == '.' || static_cast<unsigned char>(c) >= 0x80;
  }

  void take(std::size_t length) { word_ = text_.substr(at_, length), at_ += length; }

  void skip_blanks() {
    for (;;) {
      while (at_ < text_.size() && std::isspace(static_cast<unsigned char>(text_[at_]))) at_++;
      const bool line_begins = at_ == 0 || text_[at_ - 1] == '\n';
      if (text_.substr(at_, 2) == "//" || (line_begins && text_.substr(at_, 1) == "#")) {
        at_ = std::min(text_.find('\n', at_), text_.size());
      } else if (text_.substr(at_, 2) == "/*") {
        const std::size_t end = text_.find("*/", at_ + 2);
        at_ = end == text_.npos ? text_.size() : end + 2;
      } else {
        return;
      }
    }
  }

  void read_quoted() {
    quoted_ = true;
    word_.clear();
    for (at_++; at_ < text_.size() && text_[at_] != '"'; at_++) {
      if (text_[at_] == '\\' && at_ + 1 < text_.size() && (text_[at_ + 1] == '"' || text_[at_ + 1] == '\n')) at_++;
      if (text_[at_] != '\n' || text_[at_ - 1] != '\\') word_ += text_[at_];
    }
    if (at_ == text_.size()) fail("a text that does not end");
    at_++;
  }

  void read_html() {
    quoted_ = true;
    const std::size_t begin = at_;
    int depth = 0;
    do {
      if (at_ == text_.size()) fail("a text that does not end");
      depth += text_[at_] == '<' ? 1 : text_[at_] == '>' ? -1 : 0;
      at_++;
    } while (depth > 0);
    word_ = text_.substr(begin, at_ - begin);
  }

  bool is(std::string_view word) const { return !quoted_ && word_ == word; }
  bool over() const { return !quoted_ && word_.empty(); }

  [[noreturn]] void fail(std::string_view problem) const {
    const auto line = 1 + std::count(text_.begin(), text_.begin() + static_cast<std::ptrdiff_t>(at_), '\n');
    throw WorkflowError(fmt::format("line {}: {}", line, problem));
  }
  void expect(std::string_view word) {
    if (!is(word))
      fail(over() ? "the file ends here, in the middle of the graph"
                  : fmt::format("`{}`, where `{}` was expected", word_, word));
    advance();
  }
  std::string read_name() {
    const bool named = quoted_ || (!word_.empty() && (is_name(word_[0]) || word_[0] == '-'));
    if (!named || is("->") || is("--")) expect("a name");
    std::string name = word_;
    advance();
    return name;
  }

  // Statements.

  /// Everything between two braces. Returns the nodes in it.
  Names read_block(Attributes defaults) {
    if (++depth_ > kSubgraphsMax) fail("too many subgraphs within each other");
    expect("{");
    Names inside;
    while (!is("}")) {
      for (std::string& name : read_statement(defaults)) inside.push_back(std::move(name));
      while (is(";") || is(",")) advance();
    }
    advance();
    depth_--;
    return inside;
  }

  Names read_statement(Attributes& defaults) {
    if (is("node")) {
      advance();
      for (const auto& [key, value] : read_attributes()) defaults[key] = value;
      return {};
    }
    if (is("graph") || is("edge")) return advance(), read_attributes(), Names();
    std::vector<Names> way{read_end(defaults)};
    if (is("=")) return advance(), read_name(), Names();  // an attribute of the graph
    while (is("->")) {
      advance();
      way.push_back(read_end(defaults));
    }
    if (is("--")) fail("`--` has no direction, expected `->`");
    const Attributes attributes = read_attributes();
    Names all;
    for (const Names& names : way) all.insert(all.end(), names.begin(), names.end());
    if (way.size() == 1 && names_node_) describe(all.front(), attributes);
    for (std::size_t i = 1; i < way.size(); i++)
      for (const std::string& from : way[i - 1])
        for (const std::string& to : way[i]) join(from, to, attributes);
    return all;
  }

  /// One end of an edge: a node or a subgraph.
  Names read_end(const Attributes& defaults) {
    names_node_ = !is("{") && !is("subgraph");
    if (!names_node_) {
      if (is("subgraph")) advance();
      if (!is("{")) read_name();
      Names inside = read_block(defaults);
      names_node_ = false;
      return inside;
    }
    std::string name = read_name();
    while (is(":")) advance(), read_name();  // a port
    if (is("=") || numbers_.contains(name)) return {std::move(name)};
    numbers_.emplace(name, tasks_.size());
    tasks_.push_back({.id = name, .name = name});
    describe(name, defaults);
    return {std::move(name)};
  }

  Attributes read_attributes() {
    Attributes all;
    while (is("[")) {
      advance();
      while (!is("]")) {
        std::string key = read_name();
        all[key] = is("=") ? (advance(), read_name()) : "true";
        while (is(",") || is(";")) advance();
      }
      advance();
    }
    return all;
  }

  /// A label names the task; its first line is the kind of work, as it is where Snakemake draws its rules.
  void describe(const std::string& name, const Attributes& attributes) {
    WorkflowTask& task = tasks_[numbers_.at(name)];
    if (const auto size = attributes.find("size"); size != attributes.end())
      task.flops = workflow_number(size->second, text_, fmt::format("the size of `{}`", name));
    if (const auto label = attributes.find("label"); label != attributes.end() && label->second != "\\N") {
      task.skill = label->second.substr(0, std::min(label->second.find("\\n"), label->second.find('\n')));
      task.name = task.skill;
    }
  }

  void join(const std::string& from, const std::string& to, const Attributes& attributes) {
    WorkflowTask& later = tasks_[numbers_.at(to)];
    later.after.push_back(from);
    const auto size = attributes.find("size");
    if (size == attributes.end()) return;
    const std::string file = from + " -> " + to;
    tasks_[numbers_.at(from)].makes[file] =
        static_cast<std::uint64_t>(workflow_number(size->second, text_, fmt::format("the size of `{}`", file)));
    later.takes.push_back(file);
  }

  const std::string_view text_;
  std::size_t at_ = 0;  ///< behind the word
  std::string word_;    ///< empty at the end of the file
  bool quoted_ = false;
  int depth_ = 0;
  bool names_node_ = false;  ///< what has been read last as an end of an edge
  std::vector<WorkflowTask> tasks_;
  std::map<std::string, std::size_t> numbers_;
};

}  // namespace

std::vector<WorkflowTask> read_dot(std::string_view text) {
  return Dot(text).read();
}

}  // namespace conclave
