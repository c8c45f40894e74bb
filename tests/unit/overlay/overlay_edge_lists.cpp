#include <doctest/doctest.h>
#include <fmt/format.h>

#include "simulator/import/graphs/edge_list.hpp"

namespace conclave {
namespace {

/// The edges and then the warnings, or the error. The members are `peer[0..3]` and `relay[0..1]`.
std::string edge_list_text(std::string_view table) {
  Roster roster;
  const AgentRange peers = roster.add("peer", 4, "");
  roster.add("client", 2, "");
  const std::vector<AgentRange> members{peers, roster.add("relay", 2, "")};
  try {
    const EdgeList list = overlay_edges(read_graph(table), roster, members);
    std::string text;
    for (const OverlayEdge edge : list.edges) text += fmt::format("{}>{} ", edge.from, edge.to);
    for (const std::string& warning : list.report.warnings) text += warning;
    return text;
  } catch (const TableError& error) {
    return error.what();
  }
}

}  // namespace

TEST_CASE("edge list: the forms that common tools write mean the same") {
  for (const char* table : {
           "0,1\n5,2\n",
           "0 1\n5 2",
           "peer[0] peer[1]\nrelay[1]  peer[2]\n",
           "from to\npeer[0] 1\nrelay[1] 2\n",
           "\xef\xbb\xbf\"peer[0]\";\"peer[1]\"\r\n\r\nrelay[1];peer[2]\r\n",
           "# Nodes: 6 Edges: 2\n# FromNodeId\tToNodeId\n0\t1\n5\t2\n",
           "% sym unweighted\n% 2 6 6\n0 1\n5 2\n",
           "0 1 {}\n5 2 {}\n",
           "0 1 {'weight': 2, 'cost': 3}\n5 2 {}\n",
           "0.000000000000000000e+00 1.000000000000000000e+00\n5.0 2.0\n",
           ",0,1\n0,0,1\n1,5,2\n",
           ",a,b\n0,0,1\n1,5,2\n",
           "Exported,2024\n\nId,Target,Source,Weight\n7,1,0,0.5\n8,2,5,1\n",
           "Our network\n,,\n,first,second\n,0,1\n,first,second\n,5,2\n",
       }) {
    CAPTURE(table);
    CHECK(edge_list_text(table) == "0>1 5>2 ");
  }
}

TEST_CASE("edge list: rows and cells that are not read give one warning") {
  CHECK(edge_list_text("0,1\n2,2\n3,3\n") == "0>1 line 2: peer[2] is connected to itself; such rows are ignored");
  CHECK(edge_list_text("0,1\nSource: a crawl\n") == "0>1 line 2: the text below the edges is ignored");
  CHECK(edge_list_text("0 1 2\n1 2 3\n") ==
        "0>1 1>2 line 1: only columns 1 and 2 are read; to choose the columns, give them the titles `from` and `to`");
}

TEST_CASE("edge list: errors give line and column") {
  CHECK(edge_list_text("1,2\n5,6\n") ==
        "the graph has 4 nodes, from `1` to `6`, but the overlay has 6 members; omit the group's `count` to take it "
        "from the file");
  CHECK(edge_list_text("peer[1],2\n5,6\n") ==
        "line 2, column 2: unknown agent `6`; the overlay's members are numbered from 0 to 5");
  CHECK(edge_list_text("peer[4],0\n") == "line 1, column 1: unknown agent `peer[4]`; expected `peer[0]` to `peer[3]`");
  CHECK(edge_list_text("0,per[1]\n") ==
        "line 1, column 2: unknown agent `per[1]`: there is no group `per`; did you mean `peer`?");
  CHECK(edge_list_text("0,client[1]\n").starts_with("line 1, column 2: `client[1]` is not a member of this overlay"));
  CHECK(edge_list_text("0,alice\n1,2\n").starts_with("line 1, column 2: found `alice`"));
  CHECK(edge_list_text("alice,bob\nbob,carol\n").starts_with("the graph has 3 nodes, from `alice` to `carol`"));
  CHECK(edge_list_text("0,1\n2\n").starts_with("line 2, column 2: a node is missing"));
  for (const std::string cell : {"1.5", "1.000", "-1", "1e-1"})
    CHECK(edge_list_text("0;1\n2;" + cell + "\n").starts_with("line 2, column 2: found `" + cell));
  CHECK(edge_list_text("from,to\n").starts_with("there is no edge"));
  CHECK(edge_list_text("").starts_with("there is no edge"));
}

}  // namespace conclave
