using Sluice.Streams;
using Xunit;

namespace Sluice.StreamsTests.Operators;

public sealed class DescriptionTests
{
    private readonly TopologyOutline _description = new(new TopologyDriver(streams => streams.From<string, string>("all_orders")
        .Peek(_ => { }).GroupBy("by-product", order => order).Average("size", order => order.Length).To("sizes")).Topology);

    [Fact]
    public void The_text_has_each_step_with_its_stores_and_inputs() => Assert.Equal(
        """
        Application app
          Subtopology all_orders
            1 From all_orders
            2 Peek <- 1
            3 GroupBy <- 2
            4 To app-by-product-repartition <- 3
          Subtopology app-by-product-repartition
            5 From app-by-product-repartition
            6 Average [size] <- 5
            7 To sizes <- 6
        """,
        _description.ToString(),
        ignoreLineEndingDifferences: true);

    [Fact]
    public void The_diagram_connects_subtopologies_through_their_topics() => Assert.Equal(
        """
        flowchart TD
          topic0[/"all#95;orders"/]
          topic1[/"app-by-product-repartition"/]
          topic2[/"sizes"/]
          subgraph part0 ["all#95;orders"]
            step2("Peek")
            step3("GroupBy")
          end
          subgraph part1 ["app-by-product-repartition"]
            step6("Average")
            step6 -.- step6store0[("size")]
          end
          topic0 --> step2
          step2 --> step3
          step3 --> topic1
          topic1 --> step6
          step6 --> topic2
        """,
        _description.ToMermaid(),
        ignoreLineEndingDifferences: true);
}
