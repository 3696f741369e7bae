using System.Text;
using Sluice.Operations.Records.Writing;
using Xunit;

namespace Sluice.CliTests.Records;

/// <summary>When a record would put its key into a second partition. The topic has six partitions.</summary>
public sealed class KeyPlacesTests
{
    private const int Partitions = 6;

    private static readonly byte[][] Keys = [.. Enumerable.Range(0, 40).Select(static i => Encoding.UTF8.GetBytes($"key{i}"))];

    /// <summary>A key on which Java and librdkafka disagree.</summary>
    private static readonly byte[] Disputed = Keys.First(static key => OfJava(key) != OfLibrdkafka(key));

    private static readonly byte[] Unseen = "unseen"u8.ToArray();

    /// <summary>A partition that neither partitioner chooses for <see cref="Disputed"/>.</summary>
    private static int Stray => OfNeither(Disputed);

    [Theory]
    [InlineData(true), InlineData(false)]
    public void In_a_topic_of_librdkafka_no_key_is_hashed_as_in_Java(bool isCompacted) => Assert.All(
        Keys.Append(Unseen), key => Assert.Contains("consistent_random", Fill(OfLibrdkafka, isCompacted).FindObstacleToHashing(key, null)));

    [Fact]
    public void In_a_topic_of_Java_every_key_may_choose_its_partition() =>
        Assert.All(Keys.Append(Unseen), static key => Assert.Null(Fill(OfJava, isCompacted: true).FindObstacleToHashing(key, null)));

    [Fact]
    public void One_key_in_the_partition_of_librdkafka_stops_only_itself()
    {
        var places = new KeyPlaces(Partitions, isCompacted: false);
        places.Add(Disputed, OfLibrdkafka(Disputed), isTombstone: false);

        Assert.Contains("consistent_random", places.FindObstacleToHashing(Disputed, null));
        Assert.Null(places.FindObstacleToHashing(Unseen, null));
    }

    [Theory]
    [InlineData(true, false, true), InlineData(false, true, true), InlineData(false, false, false)]
    public void A_key_moves_only_without_compaction_and_if_its_line_does_not_say_where_it_is(bool isCompacted, bool isNamed, bool stops)
    {
        var places = new KeyPlaces(Partitions, isCompacted) { IsComplete = true };
        places.Add(Disputed, Stray, isTombstone: false);

        Assert.Equal(stops, places.FindObstacleToHashing(Disputed, isNamed ? Stray : null) is not null);
    }

    [Fact]
    public void A_key_that_a_tombstone_has_removed_may_begin_anew()
    {
        var places = new KeyPlaces(Partitions, isCompacted: true) { IsComplete = true };
        places.Add(Disputed, Stray, isTombstone: false);
        places.Add(Disputed, Stray, isTombstone: true);

        Assert.Null(places.FindObstacleToHashing(Disputed, null));
    }

    [Theory]
    [InlineData(true), InlineData(false)]
    public void Keys_that_were_removed_from_a_table_no_longer_show_its_partitioner(bool isCompacted)
    {
        KeyPlaces places = Fill(OfLibrdkafka, isCompacted);
        foreach (byte[] key in Keys) places.Add(key, OfLibrdkafka(key), isTombstone: true);

        Assert.Equal(isCompacted, places.FindObstacleToHashing(Unseen, null) is null);
    }

    [Fact]
    public void A_stray_key_casts_doubt_on_unseen_keys_only_until_it_is_removed()
    {
        KeyPlaces places = Fill(OfJava, isCompacted: true);

        // Neither a second value nor a second tombstone counts again.
        for (int i = 0; i < 2; i++) places.Add(Disputed, Stray, isTombstone: false);
        Assert.NotNull(places.FindObstacleToHashing(Unseen, null));
        for (int i = 0; i < 2; i++) places.Add(Disputed, Stray, isTombstone: true);
        Assert.Null(places.FindObstacleToHashing(Unseen, null));
    }

    [Theory]
    [InlineData(true, false), InlineData(false, true)]
    public void In_a_table_that_has_grown_a_key_is_new_only_if_all_was_read(bool isComplete, bool stops)
    {
        KeyPlaces places = Fill(static key => Partitioner.Murmur2Random.FindPartition(key, 4)!.Value, isCompacted: true);
        places.IsComplete = isComplete;

        Assert.Equal(stops, places.FindObstacleToHashing(Unseen, null) is not null);
    }

    [Fact]
    public void A_row_keeps_its_partition_only_where_the_table_has_or_would_have_its_key()
    {
        KeyPlaces places = Fill(OfJava, isCompacted: true);

        Assert.All([Disputed, Unseen], key =>
        {
            Assert.Null(places.FindObstacleToKeeping(key, OfJava(key)));
            Assert.Contains("--keep-partitions", places.FindObstacleToKeeping(key, (OfJava(key) + 1) % Partitions));
        });
    }

    [Theory]
    [InlineData(4, 0, false), InlineData(5, 0, true), InlineData(8, 2, false), InlineData(9, 2, true)]
    public void A_topic_is_of_librdkafka_if_five_keys_show_it_and_strays_are_rare(int ofLibrdkafka, int strays, bool isOfLibrdkafka)
    {
        KeyPlaces places = FillWithDisputed(0, ofLibrdkafka, strays, isCompacted: true);
        places.IsComplete = true;

        Assert.Equal(isOfLibrdkafka, places.FindObstacleToHashing(Unseen, null) is not null);
        Assert.Equal(isOfLibrdkafka, places.FindObstacleToKeeping(Unseen, (OfLibrdkafka(Unseen) + 1) % Partitions) is not null);
        Assert.Null(places.FindObstacleToKeeping(Unseen, OfLibrdkafka(Unseen)));
    }

    [Theory]
    [InlineData(4, 0, 0, true, false), InlineData(5, 0, 0, true, true), InlineData(5, 0, 0, false, false), InlineData(5, 1, 1, true, false)]
    public void A_new_key_must_follow_Java_only_in_a_table_that_has_five_keys_and_all_of_them_there(
        int ofJava, int ofLibrdkafka, int strays, bool isCompacted, bool stops) => Assert.Equal(
        stops,
        FillWithDisputed(ofJava, ofLibrdkafka, strays, isCompacted)
            .FindObstacleToKeeping(Unseen, (OfJava(Unseen) + 1) % Partitions) is not null);

    [Theory]
    [InlineData(0, false), InlineData(0, true), InlineData(Partitions - 1, true)]
    public void A_refusal_names_the_partition_in_which_the_key_has_stayed(int partition, bool wasRemovedElsewhere)
    {
        var places = new KeyPlaces(Partitions, isCompacted: true);
        places.Add(Disputed, wasRemovedElsewhere ? partition : 3, isTombstone: false);
        places.Add(Disputed, wasRemovedElsewhere ? 3 : partition, isTombstone: false);
        places.Add(Disputed, 4, isTombstone: true);
        if (wasRemovedElsewhere) places.Add(Disputed, 3, isTombstone: true);

        Assert.StartsWith(
            $"Its key is in partition {partition} of the topic, and would now be in partition 2 too.",
            places.FindObstacleToKeeping(Disputed, 2));
        Assert.Null(places.FindObstacleToKeeping(Disputed, partition));
    }

    private static KeyPlaces FillWithDisputed(int ofJava, int ofLibrdkafka, int strays, bool isCompacted)
    {
        var places = new KeyPlaces(Partitions, isCompacted);
        Func<byte[], int>[] choices =
        [
            .. Enumerable.Repeat(OfJava, ofJava), .. Enumerable.Repeat(OfLibrdkafka, ofLibrdkafka), .. Enumerable.Repeat(OfNeither, strays),
        ];
        foreach ((byte[] key, Func<byte[], int> choose) in Keys.Where(static key => OfJava(key) != OfLibrdkafka(key)).Zip(choices))
            places.Add(key, choose(key), isTombstone: false);
        return places;
    }

    private static int OfNeither(byte[] key) =>
        Enumerable.Range(0, Partitions).First(one => one != OfJava(key) && one != OfLibrdkafka(key));

    private static int OfJava(byte[] key) => Partitioner.Murmur2Random.FindPartition(key, Partitions)!.Value;

    private static int OfLibrdkafka(byte[] key) => Partitioner.ConsistentRandom.FindPartition(key, Partitions)!.Value;

    private static KeyPlaces Fill(Func<byte[], int> choose, bool isCompacted)
    {
        var places = new KeyPlaces(Partitions, isCompacted);
        foreach (byte[] key in Keys) places.Add(key, choose(key), isTombstone: false);
        return places;
    }
}
