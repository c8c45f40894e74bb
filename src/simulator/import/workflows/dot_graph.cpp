#include "simulator/import/workflows/dot_graph.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <optional>
#include <tuple>
#include <utility>

#include "simulator/import/workflows/workflow.hpp"

namespace conclave {

namespace {

void overlay(DotAttributes& attributes, const DotAttributes& newer) {
  if (newer.size) attributes.size = newer.size;
  if (newer.label) attributes.label = newer.label;
  if (newer.shape) attributes.shape = newer.shape;
}

class DotParser {
 public:
  explicit DotParser(const WorkflowSource& source) : source_(source), lexer_(source), token_(lexer_.next()) {}

  DotGraph parse() {
    strict_ = accept("strict");
    if (token_.is("graph")) fail("the edges of a `graph` have no direction, expected a `digraph`");
    if (token_.is("{")) fail("unknown workflow format: JSON cannot begin with a comment, and DOT needs `digraph` here");
    if (!accept("digraph"))
      fail(fmt::format("unknown workflow format: found `{}`, expected WfCommons (JSON), DAX (XML) or a `digraph` (DOT)",
                       token_.text));
    if (token_.is_name()) take();

    subgraphs_.emplace_back();
    read_body({});
    if (!lexer_.at_end())
      graph_.warnings.push_back(source_.line(token_.at) + "the graph ends here; the rest of the file is ignored");
    return std::move(graph_);
  }

 private:
  /// A named subgraph can be opened again. It then still has its nodes and its own defaults.
  struct Subgraph {
    DotAttributes node_defaults, edge_defaults;
    std::vector<std::uint32_t> nodes, children;
  };
  /// An open subgraph, with its own defaults laid over the inherited ones.
  struct Scope {
    std::uint32_t subgraph = 0;
    int depth = 0;
    DotAttributes node_defaults, edge_defaults;
  };
  /// One end of an edge: a list of nodes, or a subgraph.
  struct Endpoint {
    std::vector<std::uint32_t> nodes;
    std::optional<std::uint32_t> subgraph;
  };
  struct AttributeList {
    DotAttributes attributes;
    std::size_t key = 0;  ///< the number of the edge's `key`; 0 if it has none
  };

  // Tokens.

  DotToken take() { return std::exchange(token_, lexer_.next()); }

  bool accept(std::string_view word) {
    if (!token_.is(word)) return false;
    take();
    return true;
  }

  [[noreturn]] void fail(std::string_view problem) const { source_.fail(token_.at, {}, problem); }

  [[noreturn]] void unexpected(std::string_view expected) const {
    if (token_.kind == DotToken::Kind::end) fail("the file ends in the middle of the graph");
    const bool keyword = token_.kind == DotToken::Kind::keyword;
    fail(fmt::format("found `{}`, expected {}{}", token_.text, expected,
                     keyword ? "; quote a name that is also a keyword" : ""));
  }

  DotToken take_name() {
    if (!token_.is_name()) unexpected("a name");
    return take();
  }

  // Statements.

  /// Reads statements up to the closing brace, which it leaves to the caller.
  void read_body(Scope scope) {
    if (!accept("{")) unexpected("`{`");
    while (!token_.is("}"))
      if (!accept(";") && !accept(",")) read_statement(scope);
  }

  void read_statement(Scope& scope) {
    if (token_.is("node") || token_.is("edge") || token_.is("graph")) return read_defaults(scope);

    std::vector<Endpoint> chain;
    if (token_.is_name()) {
      const DotToken name = take();
      if (accept("=")) {  // an attribute of the graph
        take_name();
        return;
      }
      chain.push_back(read_nodes(name, scope));
    } else {
      chain.push_back(read_endpoint(scope));
    }

    while (token_.is("->")) {
      if (chain.size() > 1 && chain.back().nodes.size() > 1 && !std::exchange(warned_of_comma_, true))
        graph_.warnings.push_back(source_.line(token_.at) +
                                  "a comma between nodes forms a list, as in Graphviz; separate statements with `;`");
      take();
      chain.push_back(read_endpoint(scope));
    }
    if (token_.is("--")) fail("`--` has no direction, expected `->`");

    const AttributeList list = read_attributes();
    if (chain.size() == 1) {
      for (const std::uint32_t node : chain[0].nodes) overlay(graph_.nodes[node].attributes, list.attributes);
      return;
    }

    for (Endpoint& endpoint : chain)
      if (endpoint.subgraph) endpoint.nodes = members_of(*endpoint.subgraph);
    for (std::size_t i = 1; i < chain.size(); i++) {
      count_work(chain[i - 1].nodes.size() * chain[i].nodes.size(), edges_);
      for (const std::uint32_t from : chain[i - 1].nodes)
        for (const std::uint32_t to : chain[i].nodes) add_edge(from, to, list, scope);
    }
  }

  /// A default applies to the nodes or edges that are created after it, in this subgraph and those within it.
  void read_defaults(Scope& scope) {
    const DotToken keyword = take();
    if (token_.is("->")) fail(fmt::format("`{}` is a keyword; quote it to use it as a name", keyword.text));
    const DotAttributes attributes = read_attributes().attributes;
    if (keyword.is("graph")) return;
    Subgraph& subgraph = subgraphs_[scope.subgraph];
    overlay(keyword.is("node") ? subgraph.node_defaults : subgraph.edge_defaults, attributes);
    overlay(keyword.is("node") ? scope.node_defaults : scope.edge_defaults, attributes);
  }

  AttributeList read_attributes() {
    AttributeList list;
    while (accept("[")) {
      while (!accept("]")) {
        const std::string name = take_name().text;
        const auto value = std::make_shared<const DotToken>(
            accept("=") ? take_name() : DotToken{DotToken::Kind::name, "true", token_.at});
        if (name == "size") list.attributes.size = value;
        if (name == "label") list.attributes.label = value;
        if (name == "shape") list.attributes.shape = value;
        if (name != "size" && graph_.other_attributes.size() < 1000) graph_.other_attributes.insert(name);
        if (name == "key") list.key = keys_.emplace(value->text, keys_.size() + 1).first->second;
        while (token_.is(",") || token_.is(";")) take();
      }
    }
    return list;
  }

  Endpoint read_endpoint(const Scope& scope) {
    return token_.is("{") || token_.is("subgraph") ? read_subgraph(scope) : read_nodes(take_name(), scope);
  }

  Endpoint read_nodes(DotToken name, const Scope& scope) {
    Endpoint endpoint;
    for (;; name = take()) {
      endpoint.nodes.push_back(node_named(name, scope));
      while (accept(":")) take_name();  // a port
      if (!accept(",") || !token_.is_name()) return endpoint;
    }
  }

  Endpoint read_subgraph(const Scope& outer) {
    constexpr int kDepthMax = 100;  // the parser is recursive
    if (outer.depth == kDepthMax) fail(fmt::format("subgraphs are nested more than {} deep", kDepthMax));

    Scope scope = outer;
    scope.depth++;
    scope.subgraph = static_cast<std::uint32_t>(subgraphs_.size());
    if (accept("subgraph") && token_.is_name())
      scope.subgraph = named_subgraphs_.emplace(std::pair(outer.subgraph, take().text), scope.subgraph).first->second;
    if (scope.subgraph == subgraphs_.size()) {
      if (subgraphs_.size() > kDotNodesMax) fail(fmt::format("the graph has more than {} subgraphs", kDotNodesMax));
      subgraphs_.emplace_back();
      subgraphs_[outer.subgraph].children.push_back(scope.subgraph);
    }

    overlay(scope.node_defaults, subgraphs_[scope.subgraph].node_defaults);
    overlay(scope.edge_defaults, subgraphs_[scope.subgraph].edge_defaults);
    read_body(scope);
    take();
    return {{}, scope.subgraph};
  }

  // The graph.

  std::uint32_t node_named(const DotToken& name, const Scope& scope) {
    const auto [found, added] = nodes_.emplace(name.text, static_cast<std::uint32_t>(graph_.nodes.size()));
    if (added) graph_.nodes.push_back({name.text, name.at, scope.node_defaults});
    if (graph_.nodes.size() > kDotNodesMax) fail(fmt::format("the graph has more than {} nodes", kDotNodesMax));
    if (scope.depth > 0) subgraphs_[scope.subgraph].nodes.push_back(found->second);
    return found->second;
  }

  std::vector<std::uint32_t> members_of(std::uint32_t outermost) {
    std::vector<std::uint32_t> members, pending{outermost};
    while (!pending.empty()) {
      const Subgraph& subgraph = subgraphs_[pending.back()];
      pending.pop_back();
      count_work(subgraph.nodes.size() + subgraph.children.size(), members_visited_);
      members.insert(members.end(), subgraph.nodes.begin(), subgraph.nodes.end());
      pending.insert(pending.end(), subgraph.children.begin(), subgraph.children.end());
    }

    std::sort(members.begin(), members.end());
    members.erase(std::unique(members.begin(), members.end()), members.end());
    return members;
  }

  /// A short statement with subgraphs can stand for very many edges, so they are counted before they are created.
  void count_work(std::size_t more, std::size_t& total) const {
    total += more;
    if (total > kWorkflowDependenciesMax)
      fail(fmt::format("the workflow has more than {} dependencies", kWorkflowDependenciesMax));
  }

  /// Repeating an edge creates a parallel one, unless the graph is strict or the edge has the same `key`.
  void add_edge(std::uint32_t from, std::uint32_t to, const AttributeList& list, const Scope& scope) {
    const std::shared_ptr<const DotToken>& size = list.attributes.size;
    if (strict_ || list.key != 0) {
      const auto [found, added] =
          unique_edges_.emplace(std::tuple(from, to, strict_ ? 0 : list.key), std::pair(graph_.edges.size(), list.key));
      const auto [edge, key] = found->second;
      if (!added && size && (list.key == 0 || list.key == key)) graph_.edges[edge].size = size;
      if (!added) return;
    }
    graph_.edges.push_back({from, to, size ? size : scope.edge_defaults.size});
  }

  const WorkflowSource& source_;
  DotLexer lexer_;
  DotToken token_;
  DotGraph graph_;
  bool strict_ = false, warned_of_comma_ = false;
  std::size_t edges_ = 0, members_visited_ = 0;
  std::vector<Subgraph> subgraphs_;  ///< the first is the graph itself
  /// The index of each named subgraph, by its parent and its name.
  std::map<std::pair<std::uint32_t, std::string>, std::uint32_t> named_subgraphs_;
  std::map<std::string, std::uint32_t> nodes_;
  std::map<std::string, std::size_t> keys_;
  /// The index and the key of an edge, by its ends and key.
  std::map<std::tuple<std::uint32_t, std::uint32_t, std::size_t>, std::pair<std::size_t, std::size_t>> unique_edges_;
};

}  // namespace

DotGraph parse_dot(const WorkflowSource& source) {
  return DotParser(source).parse();
}

}  // namespace conclave
